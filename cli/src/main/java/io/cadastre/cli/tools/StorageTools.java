package io.cadastre.cli.tools;

import io.cadastre.cli.base.BackupTools;
import io.cadastre.cli.base.CliFailure;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.cli.base.JournalTools;
import io.cadastre.cli.base.JournalTools.Figures;
import io.cadastre.core.config.ClusterMembers;
import io.cadastre.core.error.IoErrors;
import io.cadastre.journal.raft.storage.NodeIdentity;
import io.cadastre.journal.store.StoreException;
import io.cadastre.journal.tools.JournalDump;
import io.cadastre.journal.tools.JournalStat;
import io.cadastre.journal.tools.JournalVerify;
import io.cadastre.journal.tools.StorageFormat;
import io.cadastre.journal.tools.VerifyReport;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

/** The {@link JournalTools} over a master's storage directory. */
public final class StorageTools implements JournalTools {
  @Override
  public Optional<Identity> identity(Path storageDir) {
    Path file = storageDir.resolve(NodeIdentity.FILE);
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    NodeIdentity identity = NodeIdentity.read(storageDir);
    return Optional.of(
        new Identity(identity.clusterId(), identity.nodeName(), identity.incarnation()));
  }

  @Override
  public Identity format(
      Path storageDir, String node, UUID clusterId, UUID groupId, boolean joins) {
    NodeIdentity made =
        local(
            "format",
            storageDir,
            () -> StorageFormat.format(storageDir, node, clusterId, groupId, joins, true));
    return new Identity(made.clusterId(), made.nodeName(), made.incarnation());
  }

  @Override
  public Verification verify(Path storageDir, Consumer<String> progress) {
    VerifyReport report =
        local(
            "check",
            storageDir,
            () -> JournalVerify.verify(storageDir, new ProgressText(progress)));
    List<String> problems = new ArrayList<>();
    report
        .findings()
        .forEach(finding ->
            problems.add(finding.severity() + ": " + finding.what() + ". " + finding.advice()));
    return new Verification(report.checked(), problems, report.ok());
  }

  @Override
  public Figures stat(Path storageDir, Consumer<String> progress) {
    return StorageFigures.of(
        local("read", storageDir, () -> JournalStat.of(storageDir, new ProgressText(progress))));
  }

  @Override
  public void dump(Path storageDir, DumpRange range, Consumer<String> line) {
    local("read", storageDir, () -> JournalDump.dump(storageDir, range.from(), range.to(), line));
  }

  @Override
  public BackupTools.Restore recovery(
      Path storageDir,
      BackupTools.Place backups,
      long skip,
      Optional<ClusterMembers> configured,
      Consumer<String> progress) {
    return RecoveryTools.of(storageDir, backups, skip, configured, new ProgressText(progress));
  }

  @Override
  public BackupTools.Restore undo(Path storageDir) {
    return UndoTools.of(storageDir);
  }

  @Override
  public BackupTools backups() {
    return new RepositoryTools();
  }

  /** Work that may take long enough to be interrupted. */
  interface Work<T> {
    T get() throws InterruptedException;
  }

  /** Does something with a storage, and says what went wrong on this machine, if anything. */
  static <T> T local(String what, Path storageDir, Work<T> work) {
    try {
      return work.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CliFailure(ExitCodes.INTERRUPTED, "Interrupted", e);
    } catch (UncheckedIOException e) {
      throw CliFailure.local(
          "Cannot " + what + " " + storageDir + ": " + IoErrors.text(e.getCause()), e.getCause());
    } catch (StoreException e) {
      throw CliFailure.local("Cannot " + what + " " + storageDir + ": " + e.getMessage(), e);
    } catch (LinkageError e) {
      throw CliFailure.local(
          "Cannot "
              + what
              + " "
              + storageDir
              + ": RocksDB's library cannot be loaded; set ROCKSDB_SHAREDLIB_DIR to a directory"
              + " that is not mounted noexec: "
              + e.getMessage(),
          e);
    }
  }
}
