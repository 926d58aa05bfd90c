package io.cadastre.server.namespace.balance;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.cadastre.core.api.proto.GatewayInfo;
import io.cadastre.core.api.proto.MemberCounts;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.mount.MountTable;
import io.cadastre.core.time.TimeSource;
import io.cadastre.daemon.metrics.Metrics;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * This master's counts for all mounts, and the gateways that have announced themselves to it.
 * Thread-safe.
 */
public final class LocalCounts {
  private static final int MAX_GATEWAYS = 1_000;
  private static final int MAX_GATEWAY_BYTES = 1_024;

  /** Long enough for an operator to see that a gateway has fallen silent. */
  private static final Duration GATEWAY_TTL = Duration.ofMinutes(5);

  private final String node;
  private final String groupId;
  private final Window window;
  private final Metrics metrics;
  private final TimeSource time;
  private final long startedMillis;
  private final Map<Long, MountCounts> mounts = new ConcurrentHashMap<>();
  private final Cache<List<String>, GatewayInfo> gateways;

  private volatile Map<Long, Duration> lags = Map.of();

  // Guarded by this.
  private long periodMillis;

  public LocalCounts(String node, String groupId, Window window, Metrics metrics, TimeSource time) {
    this.node = node;
    this.groupId = groupId;
    this.window = window;
    this.metrics = metrics;
    this.time = time;
    startedMillis = time.wallMillis();
    periodMillis = window.periodOf(startedMillis);
    gateways =
        Caffeine.newBuilder()
            .maximumSize(MAX_GATEWAYS)
            .expireAfterWrite(GATEWAY_TTL)
            .ticker(time::nanoTime)
            .executor(Runnable::run)
            .build();
  }

  Window window() {
    return window;
  }

  long nowMillis() {
    return time.wallMillis();
  }

  long nanoTime() {
    return time.nanoTime();
  }

  /** Whether this master has run for a whole window. Until then, no sum can raise a warning. */
  boolean coversWindow() {
    return nowMillis() - startedMillis >= window.length().toMillis();
  }

  public MountCounts of(MountPoint mount) {
    MountCounts known = mounts.get(mount.mountId());
    return known != null
        ? known
        : mounts.computeIfAbsent(
            mount.mountId(), id -> new MountCounts(mount, metrics, time.wallMillis()));
  }

  /** Counts a sync; see {@link io.cadastre.server.sync.queue.ComparisonListener}. */
  public void compared(MountPoint mount, boolean changed, long avoidableRequests) {
    of(mount).comparisons().add(time.wallMillis(), changed, avoidableRequests);
  }

  /** Starts the counts of new mounts, and drops those of removed ones. */
  public synchronized void follow(MountTable table) {
    for (MountCounts counts : List.copyOf(mounts.values())) {
      MountPoint mount = counts.mount();
      if (table.byId(mount.mountId()).isEmpty()) {
        mounts.remove(mount.mountId());
        if (!table.isMountPoint(mount.path())) {
          MountCounts.unpublish(metrics, mount.path().toString());
        }
      }
    }
    table.all().forEach(this::of);
  }

  /** Begins the next period if it is time. Call it several times in each period. */
  public synchronized void advance() {
    long now = time.wallMillis();
    if (window.periodOf(now) != periodMillis) {
      mounts.values().forEach(counts -> counts.endPeriod(periodMillis, window.startAt(now)));
      periodMillis = window.periodOf(now);
    }
  }

  /** Sets the lags of the background sync, by mount id. */
  public void lagging(Map<Long, Duration> byMount) {
    lags = byMount;
  }

  /**
   * Any caller can claim to be a gateway, so the report names the user, and an oversized claim is
   * ignored.
   */
  public void announced(GatewayInfo gateway, String user) {
    if (gateway.getSerializedSize() <= MAX_GATEWAY_BYTES) {
      GatewayInfo seen = gateway.toBuilder().setUser(user).setSeenMillis(time.wallMillis()).build();
      gateways.put(identity(seen), seen);
    }
  }

  static List<String> identity(GatewayInfo gateway) {
    return List.of(gateway.getUrl(), gateway.getUser());
  }

  public synchronized MemberCounts report() {
    advance();
    MemberCounts.Builder report =
        MemberCounts.newBuilder()
            .setNode(node)
            .setGroupId(groupId)
            .setStartedMillis(startedMillis)
            .addAllGateways(gateways.asMap().values());
    Map<Long, Duration> waited = lags;
    mounts.forEach((id, counts) -> {
      MemberCounts.Mount.Builder mount = counts.report(periodMillis);
      if (waited.containsKey(id)) {
        mount.setLagMillis(waited.get(id).toMillis());
      }
      report.addMounts(mount);
    });
    return report.build();
  }
}
