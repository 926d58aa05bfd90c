package io.cadastre.journal.snapshot;

import com.google.protobuf.ByteString;
import io.cadastre.core.api.proto.CheckpointDescription;
import io.cadastre.core.api.proto.CheckpointFile;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * What is in a checkpoint: the files of an inode store as it was right behind one entry of the log,
 * and that entry.
 *
 * @param node name of the member that made it
 * @param term of the entry
 * @param index of the entry
 * @param epoch which life of the cluster it is of
 */
public record CheckpointManifest(
    String groupId,
    String id,
    String node,
    long term,
    long index,
    long formatLevel,
    long epoch,
    List<File> files) {
  /** The file with the log's entry, as a segment of the log. */
  public static final String LAST_ENTRY = "last-entry";

  private static final int MAX_FILES = 100_000;
  private static final int SHA256_BYTES = 32;

  // Whoever sends the manifest decides what is written here: no path, and nothing hidden.
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_-][A-Za-z0-9._-]{0,99}");

  /**
   * One file.
   *
   * @param name in the directory of the store, or {@link #LAST_ENTRY}
   * @param sha256 hexadecimal
   */
  public record File(String name, long bytes, String sha256) {}

  public CheckpointManifest {
    files = List.copyOf(files);
  }

  /** Bytes of all files. */
  public long bytes() {
    return files.stream().mapToLong(File::bytes).sum();
  }

  /**
   * Takes over what another member says.
   *
   * @throws MetadataException CORRUPT if it is no manifest
   */
  public static CheckpointManifest of(CheckpointDescription description) {
    Set<String> names = new HashSet<>();
    for (CheckpointFile file : description.getFilesList()) {
      if (!NAME.matcher(file.getName()).matches()
          || file.getBytes() < 0
          || file.getSha256().size() != SHA256_BYTES
          || !names.add(file.getName())) {
        throw corrupt(description).with("file", file.getName());
      }
    }
    if (!names.contains(LAST_ENTRY)
        || names.size() > MAX_FILES
        || !NAME.matcher(description.getId()).matches()) {
      throw corrupt(description);
    }
    return new CheckpointManifest(
        description.getGroupId(),
        description.getId(),
        description.getNode(),
        description.getTerm(),
        description.getIndex(),
        description.getFormatLevel(),
        description.getEpoch(),
        description.getFilesList().stream()
            .map(file ->
                new File(
                    file.getName(), file.getBytes(), Sha256.hex(file.getSha256().toByteArray())))
            .toList());
  }

  private static MetadataException corrupt(CheckpointDescription description) {
    return new MetadataException(ErrorCode.CORRUPT, "The manifest of a checkpoint is damaged")
        .with("node", description.getNode())
        .with("checkpoint", description.getId());
  }

  /** As it is sent, and kept beside the files. */
  public CheckpointDescription toProto() {
    CheckpointDescription.Builder description =
        CheckpointDescription.newBuilder()
            .setGroupId(groupId)
            .setId(id)
            .setNode(node)
            .setTerm(term)
            .setIndex(index)
            .setFormatLevel(formatLevel)
            .setEpoch(epoch);
    for (File file : files) {
      description.addFiles(
          CheckpointFile.newBuilder()
              .setName(file.name())
              .setBytes(file.bytes())
              .setSha256(ByteString.copyFrom(Sha256.bytes(file.sha256()))));
    }
    return description.build();
  }
}
