package io.cadastre.server.cluster.quorum.epoch;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.cadastre.core.api.ClusterEpoch;
import io.cadastre.core.api.proto.NodeInfo;
import io.cadastre.core.config.HostPort;
import io.cadastre.core.thread.Threads;
import io.cadastre.journal.raft.storage.Superseded;
import io.cadastre.server.cluster.quorum.Dialer;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks every known master of the cluster for its epoch: before this master opens a port, and once a
 * second after that. Thread-safe; each address is probed on its own thread, so that a silent one
 * delays no other.
 *
 * <ul>
 *   <li>A higher epoch halts this master, if the response is trusted.
 *   <li>A master of a lower epoch gets an announcement of this master's address, which it may not
 *       know, and is reported as a conflict until it stops.
 *   <li>Another Raft group in the same epoch is reported as a conflict on both sides: only the
 *       operator knows which recovery is the right one.
 * </ul>
 *
 * <p>With TLS a response is trusted if it comes from a host that this master knows as a member's.
 * Any machine with a certificate of the CA could answer at an announced address. Without TLS
 * nothing can be authenticated, and every response is trusted.
 */
public final class EpochWatch implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(EpochWatch.class);
  private static final long PERIOD_MILLIS = 1_000;

  /** A silent master delays a start by this long. A later response is still processed. */
  private static final long START_WAIT_MILLIS = 2_000;

  private static final int MAX_ANNOUNCED = 16;
  private static final Duration ANNOUNCED_TTL = Duration.ofSeconds(30);
  private static final String SEE =
      " See \"Old masters after a recovery\" in docs/operating/recovery.md";

  /**
   * This master.
   *
   * @param address its client address, as others reach it
   * @param epoch the history that it serves
   * @param members client addresses of all masters that it knows as members, now or formerly
   * @param encrypted whether connections use TLS
   */
  public record Self(
      String name,
      HostPort address,
      Supplier<ClusterEpoch> epoch,
      Supplier<Set<HostPort>> members,
      boolean encrypted) {}

  private final Self self;
  private final EpochProbes probes;
  private final Consumer<Superseded> halt;
  private final ExecutorService threads;
  private final Cache<HostPort, Boolean> announced =
      Caffeine.newBuilder().maximumSize(MAX_ANNOUNCED).expireAfterWrite(ANNOUNCED_TTL).build();
  private final Map<HostPort, CompletableFuture<Void>> probing = new ConcurrentHashMap<>();
  private final Map<HostPort, String> conflicts = new ConcurrentHashMap<>();
  private final AtomicReference<Superseded> superseded = new AtomicReference<>();

  /**
   * @param halt called once, when a higher epoch is found
   */
  public EpochWatch(Self self, Dialer dialer, Consumer<Superseded> halt) {
    this.self = self;
    this.probes = new EpochProbes(dialer);
    this.halt = halt;
    // Bounded: at most one probe runs for each address.
    this.threads = Executors.newCachedThreadPool(Threads.named(self.name() + "-epoch"));
  }

  /**
   * Probes all masters, waits for their responses, and schedules the later rounds.
   *
   * @return the higher epoch, if one was found
   */
  public Optional<Superseded> start(ScheduledExecutorService timer) {
    probeAll();
    CompletableFuture.allOf(probing.values().toArray(CompletableFuture[]::new))
        .completeOnTimeout(null, START_WAIT_MILLIS, TimeUnit.MILLISECONDS)
        .join();
    timer.scheduleWithFixedDelay(
        this::probeAll, PERIOD_MILLIS, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
    return Optional.ofNullable(superseded.get());
  }

  /** A caller claims that a master of a higher epoch is at this address; the next round checks. */
  public void announced(HostPort address) {
    announced.put(address, true);
  }

  /** Describes each running master of another history in one sentence. */
  public List<String> conflicts() {
    return conflicts.values().stream().sorted().toList();
  }

  private void probeAll() {
    Set<HostPort> addresses = new HashSet<>(self.members().get());
    addresses.addAll(announced.asMap().keySet());
    addresses.remove(self.address());
    for (HostPort address : Set.copyOf(probing.keySet())) {
      if (probing.get(address).isDone()) {
        probing.remove(address);
        if (!addresses.contains(address)) {
          probes.disconnect(address);
          conflicts.remove(address);
        }
      }
    }
    try {
      for (HostPort address : addresses) {
        probing.computeIfAbsent(
            address, key -> CompletableFuture.runAsync(() -> probe(key), threads));
      }
    } catch (RejectedExecutionException e) {
      LOG.debug("This master is stopping", e);
    }
  }

  private void probe(HostPort address) {
    Optional<String> conflict = probes.nodeInfo(address).flatMap(info -> compare(address, info));
    if (conflict.isEmpty()) {
      conflicts.remove(address);
    } else if (!conflict.get().equals(conflicts.put(address, conflict.get()))) {
      LOG.warn("{}", conflict.get());
    }
  }

  /** Acts on a response, and describes the conflict if there is one. */
  private Optional<String> compare(HostPort address, NodeInfo info) {
    ClusterEpoch own = self.epoch().get();
    ClusterEpoch other = ClusterEpoch.of(info);
    String master = info.getNode() + " at " + address;
    String both =
        master + " runs " + other.text() + " of this cluster, but this master runs " + own.text();
    if (own.supersedes(other)) {
      probes.announce(address, self.address());
      return Optional.of(
          both + ". Stop " + info.getNode() + ": changes made there are lost." + SEE);
    }
    if (own.conflictsWith(other)) {
      return Optional.of(
          both + ". The cluster was recovered twice; stop the masters of one group." + SEE);
    }
    // A master that is joining has no state yet, and cannot tell whether it is the older one.
    if (own.epoch() == 0 || !other.supersedes(own)) {
      return Optional.empty();
    }
    if (!isTrusted(address)) {
      return Optional.of(
          both
              + ". Its host is not the host of a member, so this master does not halt"
              + " automatically. If the cluster was recovered, stop this master."
              + SEE);
    }
    Superseded found = new Superseded(Math.max(other.epoch(), own.epoch() + 1), master, true);
    if (superseded.compareAndSet(null, found)) {
      halt.accept(found);
    }
    return Optional.empty();
  }

  private boolean isTrusted(HostPort address) {
    return !self.encrypted()
        || self.members().get().stream().anyMatch(known -> known.host().equals(address.host()));
  }

  @Override
  public void close() {
    threads.shutdown();
    probes.close();
  }
}
