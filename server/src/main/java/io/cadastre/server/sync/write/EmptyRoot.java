package io.cadastre.server.sync.write;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.core.shell.ShellWords;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.server.sync.compare.Decider;
import io.cadastre.server.sync.freshness.StaleEntries;
import io.cadastre.server.sync.run.SyncProgress;

/**
 * What it means that the root of a store is listed empty. A lost store looks the same, so the known
 * entries are deleted only if an event or another cluster has announced a change of every one.
 */
public enum EmptyRoot {
  /** No entry is known that the store should have. */
  EXPECTED,
  /** Every known entry was announced. */
  ANNOUNCED,
  /** Some were. The other announcements may be on their way, so reads only get a warning. */
  PARTLY_ANNOUNCED,
  /** None was: the sync fails. */
  UNEXPLAINED;

  public static EmptyRoot of(AppliedView view, NamespacePath root, long rootId) {
    boolean announced = false;
    boolean unannounced = false;
    boolean announcements = StaleEntries.areAnywhere(view);
    try (RowCursor rows = view.children(rootId)) {
      for (; rows.valid(); rows.next()) {
        String name = KeyLayout.nameOf(rows.key());
        boolean mount = view.mounts().isMountPointOrAbove(root.child(name));
        if (Decider.onlyInNamespace(name, rows.value(), mount).isEmpty()) {
          continue;
        }
        if (!announcements) {
          return UNEXPLAINED;
        }
        if (StaleEntries.wasAnnounced(view, rootId, name)) {
          announced = true;
        } else {
          unannounced = true;
        }
        if (announced && unannounced) {
          return PARTLY_ANNOUNCED;
        }
      }
    }
    return announced ? ANNOUNCED : unannounced ? UNEXPLAINED : EXPECTED;
  }

  public boolean holdsDeletes() {
    return this == PARTLY_ANNOUNCED || this == UNEXPLAINED;
  }

  /** Tells the run's caller that nothing is deleted, and why. */
  public void report(SyncProgress progress, NamespacePath root) {
    if (this == PARTLY_ANNOUNCED) {
      progress.condition("GUARDED: " + reason(root));
    } else {
      progress.fail(root.toString(), ErrorCode.STORE_ROOT_CHANGED.name(), reason(root));
    }
  }

  public static String reason(NamespacePath root) {
    return "The store's root is empty, but the namespace has entries for it, so nothing was deleted."
        + " If the store was emptied on purpose, run `cadastre fs load-metadata -R -F"
        + " --override-guard "
        + ShellWords.quote(root)
        + "`";
  }
}
