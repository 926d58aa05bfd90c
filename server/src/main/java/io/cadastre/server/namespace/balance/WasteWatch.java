package io.cadastre.server.namespace.balance;

import io.cadastre.core.mount.MountPoint;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.state.mount.MountFreshness;
import io.cadastre.server.transaction.LeaderTask;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.server.transaction.MetadataExceptions;
import java.util.List;
import java.util.concurrent.ExecutionException;

/**
 * The leader's task that looks for wasteful caches once in each period, for the health warnings.
 */
public final class WasteWatch implements LeaderTask {
  private static final int MAX_WARNINGS = 10;

  private final ClusterCounts counts;
  private final MountFreshness choices;
  private volatile List<String> warnings = List.of();

  public WasteWatch(ClusterCounts counts, MountFreshness choices) {
    this.choices = choices;
    this.counts = counts;
  }

  /** As of the last run. Only valid while this master leads. */
  public List<String> warnings() {
    return warnings;
  }

  @Override
  public String name() {
    return "waste-watch";
  }

  @Override
  public long runOnce(Leadership leadership) throws InterruptedException {
    List<MountPoint> mounts;
    try (AppliedView view = leadership.view()) {
      mounts =
          view.mounts().all().stream()
              .filter(mount -> !choices.choice(view, mount.path()).isExact())
              .toList();
    }
    check(mounts);
    return counts.own().window().periodMillis();
  }

  /** Checks mounts that cache. It asks all members, because followers count costs too. */
  void check(List<MountPoint> mounts) throws InterruptedException {
    if (mounts.isEmpty() || !counts.own().coversWindow()) {
      warnings = List.of();
      return;
    }
    Balances all = collect();
    warnings =
        mounts.stream()
            .map(mount ->
                all.of(mount.mountId(), mount.path(), mount.isBucket(), false).getWarning())
            .filter(text -> !text.isEmpty())
            .limit(MAX_WARNINGS)
            .toList();
  }

  private Balances collect() throws InterruptedException {
    try {
      return counts.collect().get();
    } catch (ExecutionException e) {
      throw MetadataExceptions.unwrap(e.getCause());
    }
  }
}
