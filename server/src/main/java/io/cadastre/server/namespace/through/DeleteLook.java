package io.cadastre.server.namespace.through;

import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.OpenIntent;
import io.cadastre.server.transaction.effects.IntentKind;
import io.cadastre.ufs.spi.StoreLookup;
import io.cadastre.ufs.spi.UfsException;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * A delete: done once the path is absent. Of a subtree a part may be gone; the rest is deleted only
 * if it holds nothing but what is known here.
 */
final class DeleteLook {
  private static final long COMPARE_NANOS = TimeUnit.MINUTES.toNanos(10);

  private DeleteLook() {}

  static Finding of(IntentResolver.Look look) {
    String path = look.intent().getStorePaths(0);
    StoreLookup there = look.store().status(path);
    if (there instanceof StoreLookup.Unknown unknown) {
      return new Finding.Unknown(unknown.reason());
    }
    if (!(there instanceof StoreLookup.Present present)) {
      // A file without a fingerprint may never have been written.
      return look.done(Map.of(), !look.intent().getBefore(0).equals(StoreState.FILE));
    }
    String before = look.intent().getBefore(0);
    boolean same = StoreState.matches(before, present.status(), look.store().raw());
    if (!look.intent().getKind().equals(IntentKind.DELETE_RECURSIVE.name())) {
      if (same && !before.equals(StoreState.FILE)) {
        return look.repeatable(new Finding.NotDone(), () -> delete(look, path, before));
      }
      return StoreState.fingerprint(before) == null
          ? new Finding.NotDone()
          : look.givenUp("another program has written the file, before or after the delete");
    }
    if (!same) {
      return look.givenUp("another entry has replaced the directory");
    }
    SubtreeComparison.Result result =
        new SubtreeComparison(path, directoryId(look.intent()))
            .compare(look.store(), look.intent().getPaths(0), System.nanoTime() + COMPARE_NANOS);
    if (result.difference() != null) {
      return look.givenUp("the store has changed: " + result.difference());
    }
    return result.missing()
        ? new Finding.Half(() -> deleteRest(look, path))
        : new Finding.NotDone();
  }

  private static Finding delete(IntentResolver.Look look, String path, String before) {
    look.store().delete(path, StoreState.fingerprint(before));
    return look.done();
  }

  private static Finding deleteRest(IntentResolver.Look look, String path) {
    try {
      look.store().deleteRecursive(path);
      return look.done();
    } catch (UfsException e) {
      return e.kind() == UfsException.Kind.ABSENT ? look.done() : look.refused(e);
    }
  }

  /** The directory that an intent deletes. */
  static long directoryId(OpenIntent intent) {
    for (JournalRecord record : intent.getEffect().getRecordsList()) {
      if (record.hasDetachSubtree()) {
        return record.getDetachSubtree().getId();
      }
      if (record.hasDeleteInode()) {
        return record.getDeleteInode().getId();
      }
    }
    throw new IllegalStateException("an intent to delete that deletes nothing");
  }
}
