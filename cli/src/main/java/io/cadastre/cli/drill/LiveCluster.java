package io.cadastre.cli.drill;

import io.cadastre.cli.base.BackupTools;
import io.cadastre.cli.base.CliFailure;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.client.MetadataClient;
import io.cadastre.core.api.GroupIds;
import io.cadastre.core.api.proto.NextChange;
import io.cadastre.core.api.proto.QuorumInfo;
import io.cadastre.core.error.MetadataException;

/** The running cluster with which a restore drill compares a backup. */
final class LiveCluster {
  private final MetadataClient client;
  private final String masters;
  private final QuorumInfo quorum;
  private final long stateIndex;

  /** Notes the cluster's state index. Call this before the repository is read. */
  LiveCluster(MetadataClient client, String masters) {
    this.client = client;
    this.masters = masters;
    try {
      this.stateIndex = client.exists("/").served().stateIndex();
      this.quorum = client.admin().quorum();
    } catch (MetadataException e) {
      throw new CliFailure(
          ExitCodes.of(e.code()),
          "Cannot compare the backup with the cluster at "
              + masters
              + ": "
              + e.getMessage()
              + ". To test only the backup, pass --offline.",
          e);
    }
  }

  /** Names the folder of its backups. */
  String groupId() {
    return GroupIds.of(quorum);
  }

  /** Fails with CONFLICT unless the backup is of this cluster's running epoch. */
  void requireOwn(BackupTools.Rehearsal plan) {
    if (!quorum.getClusterId().equals(plan.clusterId())) {
      throw new CliFailure(
          ExitCodes.CONFLICT,
          "Backup "
              + plan.backup()
              + " is of cluster "
              + plan.clusterId()
              + ", but the masters "
              + masters
              + " are cluster "
              + quorum.getClusterId()
              + ". Name the right repository or masters, or pass --offline.");
    }
    if (!groupId().equals(plan.groupId())) {
      throw new CliFailure(
          ExitCodes.CONFLICT,
          "Backup "
              + plan.backup()
              + " is of the abandoned epoch "
              + Math.max(1, plan.epoch())
              + ". The cluster runs epoch "
              + quorum.getEpoch()
              + ", whose backups go to the folder "
              + groupId()
              + ". Pass the whole repository to --from, take a backup if that folder has none, or"
              + " pass --offline.");
    }
  }

  long lostEntries(BackupTools.Rehearsal plan) {
    return Math.max(0, stateIndex - plan.stateIndex());
  }

  /**
   * The age of the first change that the restored state lacks, or of that state if the leader's log
   * begins later. Negative if cluster time has since been set back.
   */
  long lossMillis(BackupTools.Rehearsal plan) {
    if (lostEntries(plan) == 0) {
      return 0;
    }
    NextChange next = client.admin().nextChange(plan.stateIndex());
    return next.getNowMillis() - (next.hasMillis() ? next.getMillis() : plan.millis());
  }
}
