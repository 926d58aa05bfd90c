package io.cadastre.cli.base;

import io.cadastre.core.config.ClusterMembers;
import io.cadastre.core.json.Json;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * The journal's offline tools, as the commands need them: they work on a master's storage directory
 * without a running cluster. Failures are MetadataExceptions or CliFailures with words for the
 * user. Every method refuses a storage whose master is running, with the words to stop it.
 */
public interface JournalTools {
  /**
   * The figures of a storage.
   *
   * @param lines names and values for people, in order
   * @param json the same for programs
   */
  record Figures(Map<String, String> lines, Json json) {}

  /** Who a storage directory belongs to. */
  record Identity(UUID clusterId, String node, UUID incarnation) {}

  /**
   * What was looked at and what is wrong.
   *
   * @param checked name and figure of each thing that was checked, in order
   * @param problems a sentence each; empty if all is well
   * @param ok whether nothing is damaged or missing: some problems are only to be known of
   */
  record Verification(Map<String, String> checked, List<String> problems, boolean ok) {}

  /**
   * A range of state indexes, both ends included, and how much to show.
   *
   * @param from first index
   * @param to last index; Long.MAX_VALUE for the end
   */
  record DumpRange(long from, long to) {}

  /** The identity of a formatted storage; empty if it is not formatted. */
  Optional<Identity> identity(Path storageDir);

  /**
   * Makes an empty storage for this node: deletes what a former one left there.
   *
   * @param joins whether the cluster runs already
   * @return the new identity
   */
  Identity format(Path storageDir, String node, UUID clusterId, UUID groupId, boolean joins);

  /** As above, for a new cluster. */
  default Identity format(Path storageDir, String node, UUID clusterId) {
    return format(storageDir, node, clusterId, clusterId, false);
  }

  /** Checks checksums, continuity and the store against the log. */
  Verification verify(Path storageDir, Consumer<String> progress);

  /** Names and figures: first and last index, bytes, snapshots, store rows, ... in order. */
  Figures stat(Path storageDir, Consumer<String> progress);

  /** Hands over each entry of the log in the range as one line of JSON, in order. */
  void dump(Path storageDir, DumpRange range, Consumer<String> line);

  /** Backups, and storages made from them. */
  BackupTools backups();

  /**
   * Looks at the storage of a master whose cluster has lost its majority; changes nothing yet.
   *
   * @param backups of the cluster, in the place of the inode store; null for the one that is there
   * @param skip Raft index of an entry that is left out; -1 for none
   * @param configured the members in the master's configuration file; its entry is its new address
   */
  BackupTools.Restore recovery(
      Path storageDir,
      BackupTools.Place backups,
      long skip,
      Optional<ClusterMembers> configured,
      Consumer<String> progress);

  /** Looks at what was moved aside in a storage, to put it back; changes nothing yet. */
  BackupTools.Restore undo(Path storageDir);
}
