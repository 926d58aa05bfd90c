package io.cadastre.server.transaction.effects;

import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.OpenIntentOrBuilder;
import io.cadastre.journal.record.proto.StoreChanged;
import io.cadastre.ufs.spi.StorePlace;
import java.util.List;

/**
 * Plans the notices that tell other mounts and peer clusters what has changed in a store. They are
 * journaled with the change's effect, so none is missing after a failover, and none comes before
 * the store has the change. Applying one invalidates the other mounts that show its place. A sync
 * changes no store, and writes no notice.
 */
public final class ChangedPlaces {
  private ChangedPlaces() {}

  /** Of a change with an intent: all its store paths. */
  static List<JournalRecord> of(AppliedView view, OpenIntentOrBuilder intent) {
    boolean below = IntentKind.valueOf(intent.getKind()).changesAllBelow();
    return of(view, intent.getMountId(), intent.getStorePathsList(), below);
  }

  /** Of a file that somebody has written in the store. */
  static List<JournalRecord> of(AppliedView view, long mountId, String storePath) {
    return of(view, mountId, List.of(storePath), false);
  }

  /** Of changes that a client has made in the store, and that no mount shows yet. */
  public static List<JournalRecord> ofClient(
      AppliedView view, long mountId, List<String> storePaths, boolean below) {
    return of(view, mountId, storePaths, below).stream()
        .map(record -> Records.of(record.getStoreChanged().toBuilder().clearMountId().build()))
        .toList();
  }

  private static List<JournalRecord> of(
      AppliedView view, long mountId, List<String> storePaths, boolean below) {
    return SharedPlaces.rootOf(view, mountId).stream()
        .flatMap(
            root -> storePaths.stream().map(path -> record(mountId, root.resolve(path), below)))
        .toList();
  }

  private static JournalRecord record(long mountId, StorePlace place, boolean below) {
    return Records.of(
        StoreChanged.newBuilder()
            .setRealm(place.realm())
            .setPath(place.path())
            .setBelow(below)
            .setMountId(mountId)
            .build());
  }

  /** Of a change that was given up half done: the same, with all that is below. */
  static List<JournalRecord> ofGivenUp(List<JournalRecord> effect) {
    return effect.stream()
        .filter(JournalRecord::hasStoreChanged)
        .map(record -> Records.of(record.getStoreChanged().toBuilder().setBelow(true).build()))
        .toList();
  }

  /**
   * Of a directory in which a client has changed any entries. Empty if the mount's place is
   * unknown.
   */
  public static List<JournalRecord> ofEntries(AppliedView view, long mountId, String storePath) {
    return ofClient(view, mountId, List.of(storePath), false).stream()
        .map(record -> Records.of(record.getStoreChanged().toBuilder().setEntries(true).build()))
        .toList();
  }
}
