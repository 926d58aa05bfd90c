package io.cadastre.server.namespace.balance;

import com.codahale.metrics.Counter;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.cadastre.core.api.proto.MemberCounts;
import io.cadastre.core.api.proto.MountRequests;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.daemon.metrics.MetricNames;
import io.cadastre.daemon.metrics.Metrics;
import io.cadastre.ufs.spi.RequestCause;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/**
 * What this master has served from one mount and sent to its store. Counting a read or a request
 * takes no lock. Thread-safe.
 */
public final class MountCounts {
  private static final String LISTING = "listing";
  private static final String LOOKUP = "lookup";

  private final MountPoint mount;
  private final long sinceMillis;
  private final Count listings;
  private final Count lookups;
  private final Count saved;
  private final Map<RequestCause, Count> sent = new EnumMap<>(RequestCause.class);
  private final Comparisons comparisons = new Comparisons();

  // Guarded by this.
  private final Deque<Ended> ended = new ArrayDeque<>();

  /**
   * A period in its serialized form, which is much smaller than the message. Probes give even an
   * idle mount counts in half of its periods.
   */
  private record Ended(long startMillis, ByteString period) {
    MemberCounts.Period parse() {
      try {
        return MemberCounts.Period.parseFrom(period);
      } catch (InvalidProtocolBufferException e) {
        throw new IllegalStateException(e);
      }
    }
  }

  /** The metric cannot replace the adder, because mounts share a series when there are too many. */
  private static final class Count {
    private final LongAdder total = new LongAdder();
    private final Counter metric;
    private long beforePeriod;

    Count(Counter metric) {
      this.metric = metric;
    }

    void add(long more) {
      total.add(more);
      metric.inc(more);
    }

    long inPeriod(boolean ends) {
      long count = total.sum() - beforePeriod;
      if (ends) {
        beforePeriod += count;
      }
      return count;
    }
  }

  MountCounts(MountPoint mount, Metrics metrics, long sinceMillis) {
    this.mount = mount;
    this.sinceMillis = sinceMillis;
    String path = mount.path().toString();
    listings = new Count(metrics.counter(MetricNames.MOUNT_READS, path, LISTING));
    lookups = new Count(metrics.counter(MetricNames.MOUNT_READS, path, LOOKUP));
    saved = new Count(metrics.counter(MetricNames.MOUNT_SAVED, path));
    for (RequestCause cause : RequestCause.values()) {
      sent.put(cause, new Count(metrics.counter(MetricNames.MOUNT_SENT, path, cause.label())));
    }
  }

  MountPoint mount() {
    return mount;
  }

  Comparisons comparisons() {
    return comparisons;
  }

  void lookup(long bareRequests) {
    lookups.add(1);
    saved.add(bareRequests);
  }

  void listing(long bareRequests) {
    listings.add(1);
    saved.add(bareRequests);
  }

  public void sent(RequestCause cause) {
    sent(cause, 1);
  }

  void sent(RequestCause cause, long requests) {
    sent.get(cause).add(requests);
  }

  void saved(long bareRequests) {
    saved.add(bareRequests);
  }

  /** Ends the running period, and forgets those that began before the window. */
  synchronized void endPeriod(long startMillis, long windowStartMillis) {
    period(startMillis, true)
        .ifPresent(period -> ended.add(new Ended(startMillis, period.toByteString())));
    ended.removeIf(period -> period.startMillis() < windowStartMillis);
  }

  synchronized MemberCounts.Mount.Builder report(long periodStartMillis) {
    MemberCounts.Mount.Builder report =
        MemberCounts.Mount.newBuilder()
            .setMountId(mount.mountId())
            .setSinceMillis(sinceMillis)
            .addAllComparisons(comparisons.report())
            .addAllPeriods(ended.stream().map(Ended::parse).toList());
    period(periodStartMillis, false).ifPresent(report::addPeriods);
    return report;
  }

  private Optional<MemberCounts.Period> period(long startMillis, boolean ends) {
    MountRequests.Builder requests =
        MountRequests.newBuilder()
            .setListings(listings.inPeriod(ends))
            .setLookups(lookups.inPeriod(ends))
            .setSaved(saved.inPeriod(ends));
    sent.forEach((cause, count) -> {
      long number = count.inPeriod(ends);
      if (number > 0) {
        requests.putSent(cause.label(), number);
      }
    });
    return Optional.of(requests.build())
        .filter(counted -> counted.getSerializedSize() > 0)
        .map(counted ->
            MemberCounts.Period.newBuilder()
                .setStartMillis(startMillis)
                .setRequests(counted)
                .build());
  }

  /** Removes the series of a mount point, including its gauges. */
  static void unpublish(Metrics metrics, String path) {
    metrics.remove(MetricNames.MOUNT_READS, path, LISTING);
    metrics.remove(MetricNames.MOUNT_READS, path, LOOKUP);
    for (RequestCause cause : RequestCause.values()) {
      metrics.remove(MetricNames.MOUNT_SENT, path, cause.label());
    }
    Stream.of(
            MetricNames.MOUNT_SAVED,
            MetricNames.MOUNT_FILES,
            MetricNames.MOUNT_BYTES,
            MetricNames.MOUNT_SYNC_SOURCES)
        .forEach(name -> metrics.remove(name, path));
  }
}
