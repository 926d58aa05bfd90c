package io.cadastre.server.namespace.balance;

import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.mount.MountResolution;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.ufs.spi.RequestCause;
import java.util.function.Supplier;

/**
 * Counts what only a client knows about a bucket: the requests that its bare counterpart would have
 * sent beyond the masters' estimate, and those that it has sent beyond that counterpart's.
 * Thread-safe; never blocks.
 */
public record ClientReports(LocalCounts counts, Supplier<AppliedView> views) {
  /**
   * @param saved negative for requests that the client has added
   */
  public void add(NamespacePath path, long saved) {
    try (AppliedView view = views.get()) {
      view.mounts()
          .resolve(path)
          .map(MountResolution::mount)
          .filter(MountPoint::isBucket)
          .map(counts::of)
          .ifPresent(mount -> {
            mount.saved(Math.max(0, saved));
            mount.sent(RequestCause.OPEN, Math.max(0, -saved));
          });
    }
  }
}
