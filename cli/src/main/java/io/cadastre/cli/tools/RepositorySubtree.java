package io.cadastre.cli.tools;

import com.google.protobuf.InvalidProtocolBufferException;
import io.cadastre.cli.base.BackupTools;
import io.cadastre.cli.base.PastSubtree;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.api.proto.RestoreSource;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.core.repository.RepositoryFiles;
import io.cadastre.journal.backup.Manifest;
import io.cadastre.journal.backup.Progress;
import io.cadastre.journal.backup.Repository;
import io.cadastre.journal.backup.RestorePlan;
import io.cadastre.journal.tools.PastState;
import io.cadastre.journal.tools.SubtreeWalk;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The {@link PastSubtree} over a {@link PastState}. */
final class RepositorySubtree implements PastSubtree {
  private final BackupTools.Place place;
  private final RestorePlan plan;
  private final BackupTools.Report origin;
  private final NamespacePath path;
  private final Progress progress;
  private PastState state;

  RepositorySubtree(
      BackupTools.Place place,
      RestorePlan plan,
      BackupTools.Report origin,
      NamespacePath path,
      Progress progress) {
    this.place = place;
    this.plan = plan;
    this.origin = origin;
    this.path = path;
    this.progress = progress;
  }

  @Override
  public RestoreSource source() {
    Manifest.Source source = plan.backup().manifest().source();
    return RestoreSource.newBuilder()
        .setClusterId(source.clusterId())
        .setGroupId(source.groupId())
        .setStateIndex(plan.stateIndex())
        .setPath(path.toString())
        .build();
  }

  @Override
  public long millis() {
    return plan.millis();
  }

  @Override
  public BackupTools.Report origin() {
    return origin;
  }

  @Override
  public Path load(Path scratch) {
    try (RepositoryFiles files = RepositoryTools.open(place)) {
      state =
          StorageTools.local(
              "rebuild the namespace in",
              scratch,
              () -> PastState.open(new Repository(files), plan, scratch, progress));
    }
    return state.directory();
  }

  @Override
  public Walk walk(Optional<List<String>> after) {
    SubtreeWalk walk = new SubtreeWalk(state.rows(), path);
    after.ifPresent(walk::resumeAfter);
    return new Walk() {
      @Override
      public Optional<Entry> next() {
        return StorageTools.local("read", state.directory(), walk::next)
            .map(entry -> new Entry(entry.path(), entry.restored(), () -> status(entry)));
      }

      @Override
      public boolean isInMount() {
        return walk.isInMount();
      }

      @Override
      public void close() {
        walk.close();
      }
    };
  }

  private static FileStatus status(SubtreeWalk.Entry entry) {
    byte[] row = entry.row();
    FileStatus.Builder status = FileStatus.newBuilder();
    try {
      // The two messages share the fields of an inode's body.
      status.mergeFrom(entry.restored().getBody().toByteString());
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException(e);
    }
    if (InodeRow.hasMtime(row)) {
      status.setMtimeMillis(InodeRow.mtimeMillis(row));
    }
    return status
        .setCtimeMillis(InodeRow.ctimeMillis(row))
        .setChildCount(InodeRow.childCount(row))
        .setChangeIndex(InodeRow.changeIndex(row))
        .setMountPoint(entry.restored().hasMount())
        .setStoreUri(entry.restored().getMount().getStoreUri())
        .build();
  }

  @Override
  public void discard() {
    StorageTools.local(
        "delete",
        state.directory(),
        () -> {
          state.discard();
          return null;
        });
  }

  @Override
  public void close() {
    if (state != null) {
      state.close();
    }
  }
}
