package io.cadastre.cli.tools;

import io.cadastre.cli.base.BackupTools;
import io.cadastre.cli.base.BackupTools.Report;
import io.cadastre.cli.base.BackupTools.Restore;
import io.cadastre.core.config.ClusterMember;
import io.cadastre.core.config.ClusterMembers;
import io.cadastre.core.json.Json;
import io.cadastre.journal.backup.Progress;
import io.cadastre.journal.raft.storage.NodeIdentity;
import io.cadastre.journal.tools.QuorumRecovery;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The next life of a cluster, from the one storage that is left. */
final class RecoveryTools {
  static final String GOES_ON =
      "Clients and mounts keep working; all mounts are synced with their stores" + " again.";

  private RecoveryTools() {}

  static Restore of(
      Path storageDir,
      BackupTools.Place backups,
      long skip,
      Optional<ClusterMembers> configured,
      Progress progress) {
    QuorumRecovery recovery =
        new QuorumRecovery(
            storageDir, backups == null ? null : RepositoryTools.open(backups), skip, progress);
    Optional<NodeIdentity> interrupted =
        StorageTools.local("recover", storageDir, recovery::completeInterrupted);
    if (interrupted.isPresent()) {
      Report done = made(interrupted.get());
      return new Restore() {
        @Override
        public Report preview() {
          return new Report(
              List.of("An interrupted recovery of this storage has now been completed."),
              done.json());
        }

        @Override
        public Report run() {
          return done;
        }
      };
    }
    QuorumRecovery.Preview preview = StorageTools.local("recover", storageDir, recovery::preview);
    Optional<ClusterMember> place =
        configured.flatMap(members -> members.byName(preview.identity().nodeName()));
    return new Restore() {
      @Override
      public Report preview() {
        return new Report(lines(preview, place), json(preview));
      }

      @Override
      public Optional<BackupTools.Recovery> recovery() {
        return Optional.of(new BackupTools.Recovery(preview.identity().clusterId().toString(), ""));
      }

      @Override
      public Report run() throws InterruptedException {
        return made(
            StorageTools.local("recover", storageDir, () -> recovery.recover(preview, place)));
      }
    };
  }

  private static List<String> lines(QuorumRecovery.Preview preview, Optional<ClusterMember> place) {
    List<String> lines = new ArrayList<>();
    lines.add(
        preview.storage()
            + " holds "
            + preview.identity().nodeName()
            + " of cluster "
            + preview.identity().clusterId()
            + ", whose voters were "
            + String.join(", ", preview.voters())
            + ".");
    lines.add(
        "Its last entry: term "
            + preview.lastTerm()
            + ", index "
            + preview.lastIndex()
            + (preview.lastMillis() == 0 ? "" : ", written at " + Json.utc(preview.lastMillis()))
            + ". Any change that the cluster acknowledged after that is lost.");
    preview
        .restorePlan()
        .ifPresent(restorePlan ->
            lines.add(
                "Its inode store is rebuilt from backup "
                    + restorePlan.backup().id()
                    + " and "
                    + restorePlan.entries()
                    + " archived entries."));
    if (!preview.skipped().isEmpty()) {
      lines.add("This entry is skipped and never takes effect: " + preview.skipped());
    }
    lines.add(
        place
            .map(member -> "Its address is taken from its configuration file: " + member + ".")
            .orElse(
                "It keeps its address. If that has changed, pass its configuration file with --conf instead of --dir."));
    lines.add(
        "If the storage of another master has also survived, inspect it with --dry-run,"
            + " and recover the one with the highest term, then the highest index.");
    lines.add(
        "This master becomes the only member. "
            + GOES_ON
            + " The current storage is moved to a directory replaced-TIME; `cadastre journal"
            + " undo` puts it back.");
    return lines;
  }

  private static Json json(QuorumRecovery.Preview preview) {
    return Json.object()
        .put("dir", preview.storage())
        .put("name", preview.identity().nodeName())
        .put("clusterId", preview.identity().clusterId())
        .put("voters", preview.voters())
        .put("lastTerm", preview.lastTerm())
        .put("lastIndex", preview.lastIndex())
        .time("lastChange", preview.lastMillis())
        .put("replayedEntries", preview.replayed())
        .put(
            "backup",
            preview.restorePlan().map(restorePlan -> restorePlan.backup().id()).orElse(null))
        .putIfPresent("skipped", preview.skipped());
  }

  private static Report made(NodeIdentity identity) {
    return new Report(
        List.of(
            identity.nodeName()
                + " is now the only member of cluster "
                + identity.clusterId()
                + ". Start it.",
            "Then add each other master: `cadastre journal format --join`, `master start`,"
                + " and `quorum add`.",
            "Disable the old members: they halt when they can reach this master, but a majority of"
                + " them that cannot would serve the old history."),
        Json.object()
            .put("name", identity.nodeName())
            .put("clusterId", identity.clusterId())
            .put("groupId", identity.groupId()));
  }
}
