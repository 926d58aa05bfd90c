package io.cadastre.journal.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.testing.ManualTimeSource;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import javax.net.ssl.SSLHandshakeException;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.junit.jupiter.api.Test;

class StartingPeersTest {
  private static final RaftPeerId PEER = RaftPeerId.valueOf("m2");
  private static final Status REFUSED = Status.UNAVAILABLE.withCause(new ConnectException());

  private final ManualTimeSource time = new ManualTimeSource();
  private final StartingPeers peers = new StartingPeers(time);

  /** Waits for a member whose probes end so, each after a fifth of the grace period. */
  private int probesUntilTheWaitEnds(Status... outcomes) throws InterruptedException {
    Queue<Status> remaining = new ArrayDeque<>(List.of(outcomes));
    peers.await(
        PEER,
        () -> {
          time.advance(RaftSettings.START_GRACE.dividedBy(5));
          Status outcome = remaining.poll();
          assertThat(outcome).as("outcome of another probe").isNotNull();
          if (!outcome.isOk()) {
            throw outcome.asRuntimeException();
          }
        });
    return outcomes.length - remaining.size();
  }

  @Test
  void anUnreachableMemberIsAwaitedUntilItResponds() throws InterruptedException {
    Status unknown = Status.UNAVAILABLE.withCause(new RuntimeException(new UnknownHostException()));
    Status noRoute = Status.UNAVAILABLE.withCause(new NoRouteToHostException());
    assertThat(probesUntilTheWaitEnds(unknown, noRoute, Status.DEADLINE_EXCEEDED, Status.OK))
        .isEqualTo(4);
  }

  @Test
  void aMemberThatStaysAwayIsAwaitedOnlyDuringTheGracePeriod() throws InterruptedException {
    assertThat(probesUntilTheWaitEnds(REFUSED, REFUSED, REFUSED, REFUSED, REFUSED)).isEqualTo(5);
    assertThat(probesUntilTheWaitEnds(REFUSED)).isZero();
  }

  @Test
  void aMemberThatHasRespondedIsNotAwaitedAgain() throws InterruptedException {
    probesUntilTheWaitEnds(Status.OK);
    assertThat(probesUntilTheWaitEnds(REFUSED)).isZero();
  }

  @Test
  void aWrongCertificateEndsTheWait() throws InterruptedException {
    Status untrusted = Status.UNAVAILABLE.withCause(new SSLHandshakeException("untrusted"));
    assertThat(probesUntilTheWaitEnds(REFUSED, untrusted, REFUSED)).isEqualTo(2);
  }
}
