package io.cadastre.journal.apply;

import com.google.protobuf.InvalidProtocolBufferException;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.JournalRecord.KindCase;
import io.cadastre.journal.record.proto.PutEventSource;
import io.cadastre.journal.record.proto.PutEventSourceOrBuilder;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.journal.store.RowReader;
import io.cadastre.journal.store.StoreBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The family `events`: the position and the state of each event source, by its name. It also holds
 * the {@link RepositoryRows}.
 */
public final class EventRows extends ReplicatedTable<EventRows.Mounts> {
  public static final EventRows TABLE = new EventRows();

  /** The ids of the mounts that have an event source, a proven one, and a failing one. */
  public record Mounts(Set<Long> all, Set<Long> proven, Set<Long> failing) {}

  private EventRows() {
    super(
        OldLevels.STORE_EVENTS,
        Set.of(KindCase.PUT_EVENT_SOURCE, KindCase.REMOVE_EVENT_SOURCE),
        Family.EVENTS,
        PutEventSource.parser());
  }

  public static Optional<PutEventSource> find(RowReader rows, String name) {
    return Optional.ofNullable(rows.get(Family.EVENTS, KeyLayout.eventSource(name)))
        .map(EventRows::parse);
  }

  public static List<PutEventSource> all(RowReader rows) {
    List<PutEventSource> all = new ArrayList<>();
    try (RowCursor sources = rows.scan(Family.EVENTS, new byte[0], null)) {
      for (; sources.valid(); sources.next()) {
        PutEventSource row = parse(sources.value());
        if (!row.getName().startsWith(RepositoryRows.PREFIX)) {
          all.add(row);
        }
      }
    }
    return all;
  }

  /** The mounts that rely on a source: those that name it, and those within them. */
  public static List<Long> mountIds(PutEventSourceOrBuilder source) {
    return Stream.concat(
            source.getMountIdsList().stream(), source.getCoveredMountIdsList().stream())
        .toList();
  }

  /** Whether a source has ever reported a change on a mount. */
  public static boolean isProven(PutEventSource source) {
    return source.getMountedChanges() > 0;
  }

  /** Whether the mounts of a source must not rely on its events. */
  public static boolean isFailing(PutEventSource source) {
    return !source.getFailure().isEmpty() || source.getInterrupted();
  }

  private static PutEventSource parse(byte[] row) {
    try {
      return PutEventSource.parseFrom(row);
    } catch (InvalidProtocolBufferException e) {
      throw new MetadataException(ErrorCode.CORRUPT, "A stored event source cannot be parsed", e);
    }
  }

  /** Every batch of events moves a position, which is not part of the image. */
  @Override
  boolean changesImage(JournalRecord record, StoreBatch batch) {
    PutEventSource next = record.getPutEventSource();
    byte[] row =
        record.hasPutEventSource()
            ? batch.get(Family.EVENTS, KeyLayout.eventSource(next.getName()))
            : null;
    if (row == null) {
      return true;
    }
    PutEventSource known = parse(row);
    return isFailing(known) != isFailing(next)
        || isProven(known) != isProven(next)
        || !mountIds(known).equals(mountIds(next));
  }

  @Override
  void apply(JournalRecord record, StoreBatch batch, ClusterState state) {
    if (record.hasRemoveEventSource()) {
      batch.delete(Family.EVENTS, KeyLayout.eventSource(record.getRemoveEventSource().getName()));
      return;
    }
    PutEventSource source = record.getPutEventSource();
    if (source.getName().isEmpty()) {
      throw new ApplyException("PutEventSource without a name", state.stateIndex());
    }
    batch.put(
        Family.EVENTS,
        KeyLayout.eventSource(source.getName()),
        source.toBuilder().setClusterMillis(state.clusterMillis).build().toByteArray());
  }

  @Override
  Mounts load(RowReader store) {
    List<PutEventSource> sources = all(store);
    return new Mounts(
        allMountIds(sources.stream()),
        allMountIds(sources.stream().filter(EventRows::isProven)),
        allMountIds(sources.stream().filter(EventRows::isFailing)));
  }

  private static Set<Long> allMountIds(Stream<PutEventSource> sources) {
    return sources
        .flatMap(source -> mountIds(source).stream())
        .collect(Collectors.toUnmodifiableSet());
  }
}
