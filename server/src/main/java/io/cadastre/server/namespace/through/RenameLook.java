package io.cadastre.server.namespace.through;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.OpenIntent;
import io.cadastre.journal.record.proto.RenameInode;
import io.cadastre.server.transaction.effects.Conclusion;
import io.cadastre.server.transaction.effects.Ending;
import io.cadastre.ufs.spi.StoreLookup;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsListing;
import io.cadastre.ufs.spi.UfsStatus;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Settles an interrupted rename. A store without an atomic rename may have one file under both
 * names.
 *
 * <pre>
 * source   destination         finding
 * absent   the replaced entry  not done if the file was never written; otherwise given up
 * absent   anything else       done; given up if both files were incomplete, and so look alike
 * absent   absent              done if the file was never written; otherwise given up
 * present  absent              not done; half if an entry was to be replaced, because earlier
 *                              releases and some plug-ins remove that entry first
 * present  the source's copy   half: the source is deleted
 * present  the replaced entry  not done
 * present  anything else       given up
 * </pre>
 *
 * <p>A rename that is not done may be repeated while an earlier leader's is in flight, because a
 * rename needs its source. A half-done one must wait: that leader may have failed to delete the
 * source, and may be deleting the copy instead.
 */
final class RenameLook {
  private RenameLook() {}

  static Finding of(IntentResolver.Look look) {
    StoreLookup source = look.store().status(look.intent().getStorePaths(0));
    StoreLookup destination = look.store().status(look.intent().getStorePaths(1));
    if (source instanceof StoreLookup.Unknown unknown) {
      return new Finding.Unknown(unknown.reason());
    }
    if (destination instanceof StoreLookup.Unknown unknown) {
      return new Finding.Unknown(unknown.reason());
    }
    UfsStatus from = source instanceof StoreLookup.Present present ? present.status() : null;
    UfsStatus to = destination instanceof StoreLookup.Present present ? present.status() : null;
    if (from == null) {
      return to == null ? neither(look) : moved(look, to);
    }
    return to == null ? onlySource(look, from) : both(look, from, to);
  }

  /** Whether the destination is certainly the entry that was to be replaced. */
  private static boolean isReplacedThere(IntentResolver.Look look, UfsStatus to) {
    return isCertainly(look, 1, to) && !isCertainly(look, 0, to);
  }

  private static boolean isCertainly(IntentResolver.Look look, int which, UfsStatus status) {
    return StoreState.fingerprint(look.intent().getBefore(which)) != null
        && matches(look, which, status);
  }

  private static boolean matches(IntentResolver.Look look, int which, UfsStatus status) {
    return StoreState.matches(look.intent().getBefore(which), status, look.store().raw());
  }

  private static boolean isIncomplete(IntentResolver.Look look) {
    return InodeRow.body(row(look.intent())).getIncomplete();
  }

  /** Half, not done: a request of the rename may still be in flight. */
  private static Finding neither(IntentResolver.Look look) {
    return isIncomplete(look)
        ? new Finding.Half(look::done)
        : look.givenUp("neither the source nor the destination exists");
  }

  private static Finding moved(IntentResolver.Look look, UfsStatus to) {
    if (isReplacedThere(look, to)) {
      return isIncomplete(look)
          ? new Finding.NotDone()
          : look.givenUp("the source no longer exists");
    }
    if (isIncomplete(look) && look.intent().getBefore(1).equals(StoreState.FILE)) {
      return look.givenUp("the destination may be either of two incomplete files");
    }
    boolean directory = look.intent().getBefore(0).startsWith(StoreState.DIRECTORY);
    return to.isDirectory() == directory
        ? look.done(Map.of(id(look.intent()), to))
        : look.givenUp("another entry is at the destination");
  }

  private static Finding onlySource(IntentResolver.Look look, UfsStatus from) {
    if (!replaces(look)) {
      return notDone(look, from, () -> renameNow(look));
    }
    return matches(look, 0, from)
        ? new Finding.Half(() -> renameNow(look))
        : look.givenUp("the source has changed");
  }

  private static Finding both(IntentResolver.Look look, UfsStatus from, UfsStatus to) {
    if (!from.isDirectory() && look.store().isHalfRenamed(look.intent())) {
      return new Finding.Half(() -> removeOldName(look, from, to));
    }
    return replaces(look) && isUntouched(look, to)
        ? notDone(look, from, () -> replaceNow(look))
        : look.givenUp("another entry is at the destination");
  }

  private static Finding notDone(
      IntentResolver.Look look, UfsStatus from, Supplier<Finding> rename) {
    return matches(look, 0, from)
        ? look.repeatable(new Finding.NotDone(), rename)
        : new Finding.NotDone();
  }

  private static Finding replaceNow(IntentResolver.Look look) {
    OpenIntent intent = look.intent();
    UfsStatus to =
        look.store()
            .replace(
                intent.getStorePaths(0),
                intent.getStorePaths(1),
                StoreState.fingerprint(intent.getBefore(0)),
                StoreState.fingerprint(intent.getBefore(1)));
    return look.done(Map.of(id(intent), to));
  }

  /**
   * Of a directory only an empty one was to be replaced; what is in it may be a half of the move.
   */
  private static boolean isUntouched(IntentResolver.Look look, UfsStatus to) {
    return matches(look, 1, to)
        && (!to.isDirectory() || isEmpty(look.store(), look.intent().getStorePaths(1)));
  }

  private static boolean isEmpty(FencedStore store, String path) {
    try (UfsListing listing = store.list(path, null)) {
      return listing.isEmpty(store.deadline());
    }
  }

  private static Finding renameNow(IntentResolver.Look look) {
    try {
      UfsStatus to =
          look.store()
              .rename(
                  look.intent().getStorePaths(0),
                  look.intent().getStorePaths(1),
                  StoreState.fingerprint(look.intent().getBefore(0)));
      return look.done(Map.of(id(look.intent()), to));
    } catch (UfsException e) {
      return look.refused(e);
    }
  }

  private static Finding removeOldName(IntentResolver.Look look, UfsStatus from, UfsStatus to) {
    try {
      look.store().delete(look.intent().getStorePaths(0), from.fingerprint());
    } catch (UfsException e) {
      if (e.retryable() || look.owners()) {
        return look.refused(e);
      }
      if (e.kind() != UfsException.Kind.ABSENT) {
        return new Finding.GivenUp(
            Conclusion.of(Ending.LEFT_AT_SOURCE, look.store().raw(), Map.of(id(look.intent()), to)),
            e.getMessage() + RenameSteps.DESTINATION_IS_COMPLETE);
      }
    }
    // Removing a name changes what some stores call the file's fingerprint.
    return of(look);
  }

  private static boolean replaces(IntentResolver.Look look) {
    return RenameChange.replaces(look.intent());
  }

  /** The inode that an intent renames. */
  static long id(OpenIntent intent) {
    return InodeRow.id(row(intent));
  }

  private static byte[] row(OpenIntent intent) {
    return record(intent.getEffect().getRecordsList()).getRow().toByteArray();
  }

  /** The record that moves the inode. */
  private static RenameInode record(List<JournalRecord> effect) {
    return effect.stream()
        .filter(JournalRecord::hasRenameInode)
        .map(JournalRecord::getRenameInode)
        .findFirst()
        .orElseThrow();
  }
}
