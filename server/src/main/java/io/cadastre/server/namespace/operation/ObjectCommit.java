package io.cadastre.server.namespace.operation;

import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.record.proto.JournalRecord;
import java.util.List;
import java.util.Optional;

/**
 * The plan for one uploaded object. What the store reports decides between its two forms.
 *
 * @param records they create the inode, as yet without what the store says
 */
public record ObjectCommit(
    NamespacePath path, long inodeId, List<JournalRecord> records, Optional<Loaded> loaded) {
  /**
   * The entry at the path, which a sync may have loaded from this very upload.
   *
   * @param records what to journal if the object has this fingerprint and time
   */
  public record Loaded(
      long inodeId, String fingerprint, long mtimeMillis, List<JournalRecord> records) {}
}
