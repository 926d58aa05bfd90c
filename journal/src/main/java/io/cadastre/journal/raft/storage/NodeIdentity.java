package io.cadastre.journal.raft.storage;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.IoErrors;
import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.snapshot.DirectoryTree;
import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Identifies the member that a storage directory belongs to. {@code journal format} writes it, and
 * each start checks it. A master never creates one itself: an empty disk under a known name has
 * lost its votes and its log, and must not vote as if it still had them.
 *
 * @param clusterId identifies the namespace
 * @param nodeName this member's name
 * @param incarnation distinguishes two storages that had the same name
 * @param joined whether the node has started before, so that its log must exist
 * @param raftId its id in Raft. A founding member uses its name. A member that joins a running
 *     cluster adds a part of the incarnation, so that it is not mistaken for an earlier member with
 *     its name
 * @param groupId the Raft group: the cluster id, unless the cluster was recovered
 */
public record NodeIdentity(
    UUID clusterId,
    String nodeName,
    UUID incarnation,
    boolean joined,
    String raftId,
    UUID groupId) {
  /** File in the storage directory. */
  public static final String FILE = "identity.properties";

  private static final String VERSION = "1";

  /** Adds the line {@code raft-id}. Releases that cannot join a running cluster refuse it. */
  private static final String VERSION_WITH_RAFT_ID = "2";

  /** Also adds the line {@code group-id}. Releases without recovery refuse it. */
  private static final String VERSION_WITH_GROUP_ID = "3";

  private static final int RAFT_ID_DIGITS = 8;

  // The entries of a master's storage. StorageDirectory defines the directory names.
  private static final Set<String> PARTS =
      Set.of(
          FILE,
          FILE + ".tmp",
          Superseded.FILE,
          Superseded.FILE + ".tmp",
          StorageLock.FILE,
          "raft",
          "store",
          "store.old",
          "incoming",
          "checkpoints",
          StorageDirectory.RESTORING,
          "spill",
          "native",
          "lost+found");

  private static final Set<String> KEPT = Set.of(StorageLock.FILE, "lost+found");

  /** The name prefix of the directories that hold the data that a restore has replaced. */
  static final String REPLACED = "replaced-";

  // As in the configuration; such a name needs no escaping in the file.
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_-]{1,64}");

  /**
   * Prepares an empty storage directory for a member of a cluster.
   *
   * @throws MetadataException ALREADY_EXISTS if it holds anything, unless {@code wipe}
   */
  public static NodeIdentity format(Path named, String nodeName, UUID clusterId, boolean wipe) {
    return format(named, nodeName, clusterId, false, wipe);
  }

  /**
   * Prepares an empty storage directory for a founding or a joining member.
   *
   * @param joins whether the cluster is already running, so that this member has to be added to it
   */
  public static NodeIdentity format(
      Path named, String nodeName, UUID clusterId, boolean joins, boolean wipe) {
    return format(named, nodeName, clusterId, clusterId, joins, wipe);
  }

  /** Prepares an empty storage directory for the given Raft group, which a recovery changes. */
  public static NodeIdentity format(
      Path named, String nodeName, UUID clusterId, UUID groupId, boolean joins, boolean wipe) {
    if (!NAME.matcher(nodeName).matches()) {
      throw MetadataException.invalid(
          "name",
          "a master's name must consist of 1 to 64 letters, digits, '-' and '_', got: " + nodeName);
    }
    Path storage = named;
    try {
      if (Files.exists(named)) {
        // The path may be a link, which a directory walk would not follow.
        storage = named.toRealPath();
        if (!wipe && !contents(storage).isEmpty()) {
          throw new MetadataException(
                  ErrorCode.ALREADY_EXISTS,
                  "The storage directory is not empty, and formatting would destroy its contents."
                      + " Pass --yes to format it anyway")
              .with("directory", storage);
        }
        // Delete the identity first, so that a half-deleted storage cannot start.
        if (Files.deleteIfExists(storage.resolve(FILE))) {
          DirectoryTree.sync(storage);
        }
        for (Path part : contents(storage)) {
          DirectoryTree.delete(part);
        }
      }
      Files.createDirectories(storage);
      UUID incarnation = UUID.randomUUID();
      String raftId =
          joins ? nodeName + "." + incarnation.toString().substring(0, RAFT_ID_DIGITS) : nodeName;
      NodeIdentity identity =
          new NodeIdentity(clusterId, nodeName, incarnation, false, raftId, groupId);
      identity.write(storage);
      return identity;
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot format " + storage, e);
    }
  }

  /**
   * Refuses a directory that has unrelated files, before its contents are deleted.
   *
   * @throws MetadataException ALREADY_EXISTS if any entry is not part of a master's storage;
   *     NOT_A_DIRECTORY
   */
  public static void requireStorageOrNothing(Path storage) {
    if (!Files.exists(storage)) {
      return;
    }
    requireNoFile(storage);
    try (Stream<Path> files = Files.list(storage)) {
      Optional<Path> foreign = files.filter(file -> !isPart(file)).sorted().findFirst();
      if (foreign.isPresent()) {
        throw new MetadataException(
                ErrorCode.ALREADY_EXISTS,
                "The directory contains files that are not a master's storage. Nothing was changed"
                    + " or deleted; choose another directory, or empty this one yourself")
            .with("directory", storage)
            .with("found", foreign.get().getFileName());
      }
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot list " + storage, e);
    }
  }

  private static boolean isPart(Path file) {
    String name = file.getFileName().toString();
    return PARTS.contains(name) || name.startsWith(REPLACED);
  }

  private static void requireNoFile(Path storage) {
    if (Files.exists(storage) && !Files.isDirectory(storage)) {
      throw new MetadataException(ErrorCode.NOT_A_DIRECTORY, "The storage path is not a directory")
          .with("directory", storage);
    }
  }

  /**
   * The entries that formatting deletes, or a restore moves aside. It omits the lock file, which
   * the caller holds; {@code lost+found}, which only root may open; and data that was moved aside
   * earlier.
   */
  static List<Path> contents(Path storage) throws IOException {
    try (Stream<Path> files = Files.list(storage)) {
      return files.filter(file -> !isKept(file.getFileName().toString())).sorted().toList();
    }
  }

  private static boolean isKept(String name) {
    return KEPT.contains(name) || name.startsWith(REPLACED);
  }

  /**
   * Reads and checks the identity of a storage directory.
   *
   * @throws MetadataException if there is none, it is damaged, or it belongs to another node
   */
  public static NodeIdentity load(Path storage, String expectedName) {
    NodeIdentity identity = read(storage);
    if (!identity.nodeName().equals(expectedName)) {
      throw new MetadataException(
              ErrorCode.INVALID_ARGUMENT, "The storage directory belongs to another master")
          .with("directory", storage)
          .with("belongs", identity.nodeName())
          .with("configured", expectedName);
    }
    return identity;
  }

  /**
   * Reads the identity of a storage directory, without checking the name.
   *
   * @throws MetadataException if there is none or it is damaged
   */
  public static NodeIdentity read(Path storage) {
    Path file = storage.resolve(FILE);
    requireNoFile(storage);
    if (Files.isDirectory(storage) && !Files.isExecutable(storage)) {
      throw new MetadataException(
              ErrorCode.PERMISSION_DENIED,
              "The storage directory is not accessible; it must belong to the user who runs the"
                  + " master")
          .with("directory", storage)
          .with("user", System.getProperty("user.name"));
    }
    if (!Files.exists(file) && Files.exists(storage.resolve(StorageDirectory.RESTORING))) {
      throw new MetadataException(
              ErrorCode.UNAVAILABLE,
              "The restore of this storage directory was interrupted. Run the same `cadastre"
                  + " journal restore` or `quorum recover` again")
          .with("directory", storage);
    }
    if (SetAside.isUnderWay(storage)) {
      throw new MetadataException(
              ErrorCode.UNAVAILABLE,
              "An undo of a restore was interrupted in this storage directory. Run `cadastre"
                  + " journal undo` again")
          .with("directory", storage);
    }
    if (!Files.exists(file)) {
      throw new MetadataException(
              ErrorCode.INVALID_ARGUMENT,
              "The storage directory is not formatted. For a new cluster, run `cadastre journal"
                  + " format` first. If this master has lost its disk, run `cadastre journal format"
                  + " --join`, then `cadastre quorum replace`; see \"Lost disk\" in"
                  + " docs/operating/recovery.md")
          .with("directory", storage);
    }
    Properties properties = new Properties();
    try (Reader in = new StringReader(Files.readString(file))) {
      properties.load(in);
      String version = properties.getProperty("version");
      if (version == null
          || !List.of(VERSION, VERSION_WITH_RAFT_ID, VERSION_WITH_GROUP_ID).contains(version)) {
        throw new MetadataException(
                ErrorCode.CORRUPT,
                "The identity file has a version that this release does not know")
            .with("file", file)
            .with("version", version);
      }
      return new NodeIdentity(
          UUID.fromString(required(properties, "cluster-id", file)),
          required(properties, "node", file),
          UUID.fromString(required(properties, "incarnation", file)),
          truth(required(properties, "joined", file)),
          required(properties, version.equals(VERSION) ? "node" : "raft-id", file),
          UUID.fromString(
              required(
                  properties,
                  version.equals(VERSION_WITH_GROUP_ID) ? "group-id" : "cluster-id",
                  file)));
    } catch (IOException | IllegalArgumentException e) {
      throw new MetadataException(
              ErrorCode.CORRUPT, "The identity file cannot be read: " + text(e), e)
          .with("file", file);
    }
  }

  private static String text(Exception failure) {
    return failure instanceof IOException io ? IoErrors.text(io) : failure.getMessage();
  }

  private static boolean truth(String text) {
    if (!text.equals("true") && !text.equals("false")) {
      throw new IllegalArgumentException("joined must be true or false, not " + text);
    }
    return text.equals("true");
  }

  private static String required(Properties properties, String key, Path file) {
    String value = properties.getProperty(key);
    if (value == null) {
      throw new MetadataException(ErrorCode.CORRUPT, "A line is missing from the identity file")
          .with("file", file)
          .with("key", key);
    }
    return value;
  }

  /** Whether this storage was formatted to join a running cluster. */
  public boolean joins() {
    return !raftId.equals(nodeName);
  }

  /** Records on disk that the node has joined, so its log must exist at every later start. */
  public NodeIdentity markJoined(Path storage) {
    NodeIdentity joinedIdentity =
        new NodeIdentity(clusterId, nodeName, incarnation, true, raftId, groupId);
    try {
      joinedIdentity.write(storage);
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot write the identity file in " + storage, e);
    }
    return joinedIdentity;
  }

  /** The oldest file version that can hold all fields. */
  private String version() {
    if (!groupId.equals(clusterId)) {
      return VERSION_WITH_GROUP_ID;
    }
    return joins() ? VERSION_WITH_RAFT_ID : VERSION;
  }

  private void write(Path storage) throws IOException {
    StringWriter text = new StringWriter();
    text.write(
        "# Identity of this storage directory. Written by `cadastre journal format`; do not edit or"
            + " copy.\n");
    text.write("version=" + version() + "\n");
    text.write("cluster-id=" + clusterId + "\n");
    text.write("node=" + nodeName + "\n");
    text.write("incarnation=" + incarnation + "\n");
    text.write("joined=" + joined + "\n");
    if (!version().equals(VERSION)) {
      text.write("raft-id=" + raftId + "\n");
    }
    if (version().equals(VERSION_WITH_GROUP_ID)) {
      text.write("group-id=" + groupId + "\n");
    }
    Path temporary = storage.resolve(FILE + ".tmp");
    Files.writeString(temporary, text.toString(), StandardCharsets.UTF_8);
    DirectoryTree.sync(temporary);
    Files.move(
        temporary,
        storage.resolve(FILE),
        StandardCopyOption.ATOMIC_MOVE,
        StandardCopyOption.REPLACE_EXISTING);
    DirectoryTree.sync(storage);
  }
}
