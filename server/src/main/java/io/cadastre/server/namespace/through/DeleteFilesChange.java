package io.cadastre.server.namespace.through;

import io.cadastre.core.api.proto.Done;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.OpenIntent;
import io.cadastre.journal.record.proto.OpenIntentOrBuilder;
import io.cadastre.server.state.mount.MountedFileSystems;
import io.cadastre.server.transaction.StoreCall;
import io.cadastre.server.transaction.StoreWrite;
import io.cadastre.server.transaction.effects.Conclusion;
import io.cadastre.server.transaction.effects.Ending;
import io.cadastre.server.transaction.effects.IntentKind;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsStatus;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Deletes many files of a bucket, and settles such a delete after an interruption.
 *
 * @param fingerprints of the files' entries
 */
record DeleteFilesChange(
    MountedFileSystems mounted,
    MountPoint mount,
    Map<NamespacePath, String> fingerprints,
    List<JournalRecord> records)
    implements StoreWrite {
  @Override
  public long mountId() {
    return mount.mountId();
  }

  @Override
  public OpenIntent.Builder intent() {
    OpenIntent.Builder intent =
        OpenIntent.newBuilder()
            .setMountId(mountId())
            .setRepeatable(true)
            .setKind(IntentKind.DELETE_FILES.name());
    fingerprints.forEach((path, fingerprint) ->
        intent
            .addPaths(path.toString())
            .addStorePaths(path.relativeTo(mount.path()))
            .addBefore(StoreState.of(false, fingerprint))
            .addAfter(StoreState.ABSENT));
    return intent;
  }

  @Override
  public Effect plannedEffect() {
    return new Effect(records, Done.newBuilder().setChanged(true).build());
  }

  @Override
  public Conclusion execute(StoreCall call) {
    FencedStore store = new FencedStore(mounted, mount, call);
    try {
      store.deleteFiles(expected(intent()));
    } catch (UfsException e) {
      throw store.failure(e);
    }
    return Conclusion.of(Ending.CONFIRMED);
  }

  /** The fingerprints by store path. */
  private static Map<String, String> expected(OpenIntentOrBuilder intent) {
    Map<String, String> expected = new LinkedHashMap<>();
    for (int i = 0; i < intent.getStorePathsCount(); i++) {
      expected.put(intent.getStorePaths(i), StoreState.fingerprint(intent.getBefore(i)));
    }
    return expected;
  }

  /** The delete is done once all files are absent. If only some are, it deletes the others. */
  static Finding look(IntentResolver.Look look) {
    Map<String, String> expected = expected(look.intent());
    Map<String, UfsStatus> left =
        look.store().raw().statuses(List.copyOf(expected.keySet()), look.store().deadline());
    if (left.isEmpty()) {
      return look.done();
    }
    if (left.keySet().stream()
        .anyMatch(path -> !left.get(path).fingerprint().equals(expected.get(path)))) {
      return look.givenUp(
          "another program has written one of the files, before or after the delete");
    }
    return left.size() == expected.size()
        ? look.repeatable(new Finding.NotDone(), () -> deleteRest(look, expected))
        : look.unfinished(() -> deleteRest(look, expected));
  }

  private static Finding deleteRest(IntentResolver.Look look, Map<String, String> expected) {
    try {
      look.store().deleteFiles(expected);
      return look.done();
    } catch (UfsException e) {
      return look.refused(e);
    }
  }

  @Override
  public String toString() {
    return "delete " + fingerprints.size() + " files in " + mount.path();
  }
}
