package io.cadastre.server.cluster.backup;

import io.cadastre.core.api.proto.NextChange;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.IoErrors;
import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.apply.ApplyEngine;
import io.cadastre.journal.raft.JournalMember;
import io.cadastre.journal.record.EntryCodec;
import io.cadastre.journal.record.proto.ArchivedEntry;
import io.cadastre.journal.record.proto.JournalEntry;
import io.cadastre.journal.record.proto.JournalRecord.KindCase;
import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.LongSupplier;

/** Dates the changes that a restored state lacks, from the leader's log. Stateless. */
public final class MissingChanges {
  private static final long MAX_READ_BYTES = 1 << 20;
  private static final long UNCHANGED = Long.MAX_VALUE;

  /**
   * What an idle cluster also writes, such as the confirmation of the backup itself, and what a
   * restore discards.
   */
  private static final Set<KindCase> UPKEEP =
      Set.of(
          KindCase.CHECK_STATE,
          KindCase.STATE_VERDICT,
          KindCase.EXPIRE_OPERATIONS,
          KindCase.PUT_EVENT_SOURCE,
          KindCase.RESERVE_INODE_IDS,
          KindCase.TRIM_CHANGES,
          KindCase.TRIM_FEED);

  private MissingChanges() {}

  /** Dates the first change after a state. Reads the disk. */
  public static NextChange first(
      JournalMember journal, long stateIndex, LongSupplier clusterMillis) {
    OptionalLong since = sinceMillis(journal, stateIndex);
    long now = clusterMillis.getAsLong();
    NextChange.Builder next = NextChange.newBuilder().setNowMillis(now);
    since.ifPresent(millis -> next.setMillis(millis == UNCHANGED ? now : millis));
    return next.build();
  }

  /**
   * The cluster time until which nothing changed after a state; empty if the log no longer has the
   * next entry.
   */
  private static OptionalLong sinceMillis(JournalMember journal, long stateIndex) {
    ApplyEngine.Published applied = journal.engine().published();
    if (stateIndex >= applied.stateIndex()) {
      return OptionalLong.of(UNCHANGED);
    }
    long next = stateIndex + 1 - applied.stateIndex() + applied.raftIndex();
    OptionalLong millis = OptionalLong.empty();
    try {
      List<ArchivedEntry> entries = next < 0 ? List.of() : journal.applied(next, MAX_READ_BYTES);
      for (ArchivedEntry archived : entries) {
        JournalEntry entry = EntryCodec.decode(archived.getRecords().asReadOnlyByteBuffer());
        if (entry.getOperationsCount() > 0) {
          millis = OptionalLong.of(entry.getClusterMillis());
        }
        if (entry.getOperationsList().stream()
            .flatMap(operation -> operation.getRecordsList().stream())
            .anyMatch(record -> !UPKEEP.contains(record.getKindCase()))) {
          return millis;
        }
      }
      return next + entries.size() > applied.raftIndex() ? OptionalLong.of(UNCHANGED) : millis;
    } catch (IOException e) {
      throw new MetadataException(
          ErrorCode.UNAVAILABLE, "The leader cannot read its log: " + IoErrors.text(e), e);
    }
  }
}
