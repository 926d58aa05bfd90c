package io.cadastre.cli.copy;

import io.cadastre.cli.base.CliFailure;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The transfers of one command, as resolved before the first change. It refuses each transfer that
 * would overwrite a source, or that shares its target with another.
 *
 * <p>Copies are compared by inode, which sees through links, second mounts and the store's own
 * path. A move stays within one mount, and the master refuses the remaining cases under its locks:
 * a directory into itself, and a link onto its own target.
 */
final class TransferPlan {
  private record Planned(Transfer transfer, Optional<Object> targetInode) {}

  private final Map<Object, Planned> pending = new HashMap<>();
  private final Map<Object, List<CopyEnd>> sourcesByTarget = new HashMap<>();
  private final Map<Object, CopyEnd> sourcesByInode = new HashMap<>();

  /**
   * Ignores a source that is named twice, as by overlapping patterns.
   *
   * @throws CliFailure if a copy's source does not exist on this machine
   */
  void add(Transfer transfer) {
    CopyEnd source = transfer.source();
    if (pending.containsKey(source.key())) {
      return;
    }
    if (transfer.sourceFile() != null) {
      try {
        sourcesByInode.putIfAbsent(inode(transfer.sourceFile()), source);
      } catch (IOException e) {
        throw CliFailure.ofFile("Cannot read " + source.text(), e);
      }
    }
    pending.put(source.key(), new Planned(transfer, existingInode(transfer.targetFile())));
    sourcesByTarget.computeIfAbsent(transfer.target().key(), any -> new ArrayList<>()).add(source);
  }

  /**
   * Returns the transfer of a source; empty if it was taken before.
   *
   * @throws MetadataException if the plan refuses it
   */
  Optional<Transfer> take(CopyEnd source) {
    Planned planned = pending.remove(source.key());
    if (planned == null) {
      return Optional.empty();
    }
    CopyEnd target = planned.transfer().target();
    List<CopyEnd> rivals = sourcesByTarget.get(target.key());
    if (rivals.size() > 1) {
      CopyEnd rival = rivals.get(rivals.get(0).equals(source) ? 1 : 0);
      throw new MetadataException(
          ErrorCode.ALREADY_EXISTS,
          String.format(
              Locale.ROOT,
              "Skipped %s, because %s would also become %s; give each its own destination",
              source.text(),
              rival.text(),
              target.text()));
    }
    Optional<CopyEnd> overwritten = planned.targetInode().map(sourcesByInode::get);
    if (overwritten.isPresent()) {
      throw new MetadataException(
          ErrorCode.ALREADY_EXISTS,
          String.format(
              Locale.ROOT,
              "Skipped %s, because the destination %s and the source %s are the same file",
              source.text(),
              target.text(),
              overwritten.get().text()));
    }
    return Optional.of(planned.transfer());
  }

  private static Optional<Object> existingInode(Path file) {
    try {
      return file == null ? Optional.empty() : Optional.ofNullable(inode(file));
    } catch (IOException e) {
      // There is no file to overwrite, or the copy will report why it cannot be reached.
      return Optional.empty();
    }
  }

  private static Object inode(Path file) throws IOException {
    return Files.readAttributes(file, BasicFileAttributes.class).fileKey();
  }
}
