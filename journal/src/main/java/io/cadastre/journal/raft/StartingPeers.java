package io.cadastre.journal.raft;

import io.cadastre.core.time.TimeSource;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.RaftPeerId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds back the appends to a member that is probably still starting: it has never responded to
 * this master, and this master is younger than {@link RaftSettings#START_GRACE}. Ratis would log
 * warnings for the failed appends, and then pause for up to 5 seconds between attempts.
 *
 * <p>The voters that elected a leader have responded, so a majority never waits. Thread-safe.
 */
final class StartingPeers {
  private static final Logger LOG = LoggerFactory.getLogger(StartingPeers.class);

  /** Well below an election timeout, so that a member hears of the leader before it stands. */
  private static final long PROBE_PAUSE_MILLIS = 100;

  /** Sends a request that changes nothing, and returns if the member responds. */
  interface Probe {
    void send() throws IOException;
  }

  private final Set<RaftPeerId> responded = ConcurrentHashMap.newKeySet();
  private final TimeSource time;
  private final long graceEndNanos;

  StartingPeers(TimeSource time) {
    this.time = time;
    this.graceEndNanos = time.nanoTime() + RaftSettings.START_GRACE.toNanos();
  }

  void responded(RaftPeerId peer) {
    responded.add(peer);
  }

  /** Returns when appends to the member will succeed, or when their failure deserves a warning. */
  void await(RaftPeerId peer, Probe probe) throws InterruptedException {
    if (isStarting(peer, probe)) {
      LOG.info("{} is not reachable yet; waiting for it to start", peer);
      do {
        TimeUnit.MILLISECONDS.sleep(PROBE_PAUSE_MILLIS);
      } while (isStarting(peer, probe));
    }
  }

  private boolean isStarting(RaftPeerId peer, Probe probe) {
    if (responded.contains(peer) || time.nanoTime() - graceEndNanos >= 0) {
      return false;
    }
    try {
      probe.send();
      responded(peer);
      return false;
    } catch (IOException | RuntimeException e) {
      LOG.debug("The probe of {} failed", peer, e);
      return PeerProbes.isUnreachable(e);
    }
  }
}
