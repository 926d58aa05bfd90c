package io.cadastre.server.sync.write;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.core.shell.ShellWords;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.server.mount.NameState;
import io.cadastre.server.mount.NameStates;
import io.cadastre.server.sync.freshness.StaleEntries;
import io.cadastre.server.sync.run.SyncContext;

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

  /**
   * Whether the known entries must be kept although the store lists nothing in its root. If so, the
   * run's caller is told why.
   *
   * @param deleting whether the run holds deletes
   */
  public static boolean holdsDeletes(SyncContext context, NamespacePath root, boolean deleting) {
    EmptyRoot state;
    try (AppliedView view = context.leadership().view()) {
      state =
          context
              .directory(view, root)
              .map(top -> of(context.names(), view, root, top.id()))
              .orElse(UNEXPLAINED);
      // A directory that is kept for a mount below it may hold entries of this store.
      if (state == EXPECTED && deleting && view.mounts().holdsMountBelow(root)) {
        state = UNEXPLAINED;
      }
    }
    if (state == PARTLY_ANNOUNCED) {
      context.progress().condition("GUARDED: " + reason(root));
    } else if (state == UNEXPLAINED) {
      context.progress().fail(root, ErrorCode.STORE_ROOT_CHANGED, reason(root));
    }
    return state == PARTLY_ANNOUNCED || state == UNEXPLAINED;
  }

  private static EmptyRoot of(
      NameStates states, AppliedView view, NamespacePath root, long rootId) {
    boolean announced = false;
    boolean unannounced = false;
    NameStates.Directory names = states.in(view, root, rootId);
    boolean announcements = StaleEntries.areAnywhere(view);
    try (RowCursor rows = view.children(rootId)) {
      for (; rows.valid(); rows.next()) {
        String name = KeyLayout.nameOf(rows.key());
        NameState state = names.entry(name, null, rows.value()).state();
        if (state == NameState.INCOMPLETE || names.holdsMount(name)) {
          continue;
        }
        EmptyRoot entry = UNEXPLAINED;
        if (announcements && StaleEntries.wasAnnounced(view, rootId, name)) {
          entry = ANNOUNCED;
        } else if (state == NameState.KEPT) {
          entry = of(states, view, root.child(name), InodeRow.id(rows.value()));
        }
        if (entry == PARTLY_ANNOUNCED || (entry == UNEXPLAINED && !announcements)) {
          return entry;
        }
        announced |= entry == ANNOUNCED;
        unannounced |= entry == UNEXPLAINED;
        if (announced && unannounced) {
          return PARTLY_ANNOUNCED;
        }
      }
    }
    return announced ? ANNOUNCED : unannounced ? UNEXPLAINED : EXPECTED;
  }

  private static String reason(NamespacePath root) {
    return "The store's root is empty, but the namespace has entries for it, so nothing was deleted."
        + " If the store was emptied on purpose, run `cadastre fs load-metadata -R"
        + " --override-guard "
        + ShellWords.quote(root)
        + "`";
  }
}
