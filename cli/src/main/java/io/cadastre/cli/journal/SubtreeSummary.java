package io.cadastre.cli.journal;

import io.cadastre.cli.base.PastSubtree;
import io.cadastre.cli.format.SizeText;
import io.cadastre.core.api.proto.RestoreSource;
import io.cadastre.core.api.proto.RestoredEntry;
import io.cadastre.core.api.proto.RestoredMount;
import io.cadastre.core.inode.ByteSums;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.json.Json;
import java.util.LinkedHashMap;
import java.util.Map;

/** What a subtree contained at the restore point. */
final class SubtreeSummary {
  private final boolean inMount;

  /** By path relative to the top, in the order of the walk. */
  private final Map<String, RestoredMount> mounts = new LinkedHashMap<>();

  private long directories;
  private long files;
  private long bytes;
  private long policies;

  /**
   * @param inMount whether the top is a mount point or inside a mount
   */
  SubtreeSummary(boolean inMount) {
    this.inMount = inMount;
  }

  void add(PastSubtree.Entry entry) {
    RestoredEntry restored = entry.restored();
    if (restored.getBody().getKind() == InodeKind.DIRECTORY) {
      directories++;
    } else {
      files++;
      bytes = ByteSums.add(bytes, restored.getBody().getSize());
    }
    policies += restored.getPoliciesCount();
    if (restored.hasMount()) {
      mounts.put(entry.path(), restored.getMount());
    }
  }

  long entries() {
    return directories + files;
  }

  Map<String, RestoredMount> mounts() {
    return mounts;
  }

  /** Whether a store holds the bytes of some files. */
  boolean hasStores() {
    return inMount || !mounts.isEmpty();
  }

  RestoreSource addTo(RestoreSource source) {
    RestoreSource.Builder complete = source.toBuilder().setEntries(entries());
    if (!mounts.containsKey("")) {
      complete.setInMount(inMount);
    }
    return complete.build();
  }

  Json addTo(Json json) {
    return json.put("directories", directories)
        .put("files", files)
        .put("bytes", bytes)
        .put("policies", policies);
  }

  @Override
  public String toString() {
    return String.join(
        ", ",
        counted(directories, "directory", "directories"),
        counted(files, "file", "files") + " (" + counted(bytes, "byte", "bytes") + ")",
        counted(policies, "path policy", "path policies"),
        counted(mounts.size(), "mount", "mounts"));
  }

  static String counted(long count, String one, String many) {
    return SizeText.count(count) + " " + (count == 1 ? one : many);
  }
}
