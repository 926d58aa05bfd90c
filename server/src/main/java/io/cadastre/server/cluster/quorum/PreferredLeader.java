package io.cadastre.server.cluster.quorum;

import io.cadastre.core.error.MetadataException;
import io.cadastre.server.transaction.LeaderTask;
import io.cadastre.server.transaction.Leadership;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hands leadership to a master whose `cadastre.master.leader.preference` is higher, once that one
 * has been well for a while; never again soon, so that a master that comes and goes does not take
 * the cluster with it. Ratis has priorities for this, but begins such a transfer without telling
 * the lease. Used by one thread at a time.
 */
public final class PreferredLeader implements LeaderTask {
  private static final Logger LOG = LoggerFactory.getLogger(PreferredLeader.class);
  private static final long PERIOD_MILLIS = 10_000;
  static final Duration WELL_FOR = Duration.ofSeconds(60);
  static final Duration PAUSE = Duration.ofMinutes(10);

  /** The voters that could lead instead. */
  public interface Quorum {
    /** The names of those that could take over now and are no less fit, the most advanced first. */
    List<String> successors();

    /**
     * Transfers leadership, and waits for the result.
     *
     * @throws MetadataException if the member did not take over
     */
    void handOver(String node);
  }

  private final int own;
  private final Supplier<Map<String, Integer>> preferences;
  private final Quorum quorum;
  private final LongSupplier nanoTime;
  private final Map<String, Long> wellSince = new HashMap<>();
  private Long handedOver;

  /**
   * @param own this master's preference
   * @param preferences of the other masters that answer; waits for the network
   */
  public PreferredLeader(
      int own, Supplier<Map<String, Integer>> preferences, Quorum quorum, LongSupplier nanoTime) {
    this.own = own;
    this.preferences = preferences;
    this.quorum = quorum;
    this.nanoTime = nanoTime;
  }

  @Override
  public String name() {
    return "preferred-leader";
  }

  @Override
  public long runOnce(Leadership leadership) {
    look();
    return PERIOD_MILLIS;
  }

  /** Looks once. */
  void look() {
    long now = nanoTime.getAsLong();
    Map<String, Integer> known = preferences.get();
    // In the order of how much of the log they have.
    List<String> well =
        quorum.successors().stream().filter(name -> known.getOrDefault(name, 0) > own).toList();
    wellSince.keySet().retainAll(well);
    well.forEach(name -> wellSince.putIfAbsent(name, now));
    Optional<String> next =
        well.stream()
            .filter(name -> now - wellSince.get(name) >= WELL_FOR.toNanos())
            .max(java.util.Comparator.comparing(known::get));
    if (next.isPresent() && (handedOver == null || now - handedOver >= PAUSE.toNanos())) {
      handedOver = now;
      handOver(next.get());
    }
  }

  private void handOver(String node) {
    LOG.info("{} is the preferred leader and is healthy; transferring leadership", node);
    try {
      quorum.handOver(node);
    } catch (MetadataException e) {
      LOG.warn("The leadership transfer to {} failed: {}", node, e.getMessage());
    }
  }
}
