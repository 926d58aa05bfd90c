package io.cadastre.ufs.spi;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * A source of a store's change notifications, for changes by any program: for example a queue, an
 * edit log, or a kernel's watches. An event only names a place, and the master then looks that
 * place up in the store. So events may arrive twice, late or out of order, but none may be lost
 * without a {@link Batch#gap}.
 *
 * <p>An {@link UnderFileSystemFactory} opens it, and nothing has to be reachable until the first
 * read. One thread reads; another may call {@link #close}.
 */
public interface StoreEvents extends AutoCloseable {

  /** What may have changed. */
  enum Scope {
    /** The entry at the place, which may have been created, changed or removed. */
    ENTRY,
    /** The entry and its subtree. */
    SUBTREE,
    /**
     * The entry was removed, possibly together with its ancestors. This is for stores in which a
     * directory exists only while it has entries.
     */
    REMOVED,
    /**
     * The directory at the place, and any of its entries. This is for a change of an entry that has
     * no valid name.
     */
    ENTRIES,
    /**
     * The file at the place, whose write has only started, and may end without an event. The master
     * looks the file up again until it has its contents.
     */
    STARTED
  }

  /**
   * An entry was created, changed or removed at a place.
   *
   * @param fileOnly whether the event names a file, and any directory at the place has its own
   *     events. The master may then use {@link UnderFileSystem#fileStatus}
   */
  record Change(StorePlace place, Scope scope, boolean fileOnly) {
    public Change(StorePlace place, Scope scope) {
      this(place, scope, false);
    }
  }

  /**
   * The events of one read.
   *
   * @param position where to resume after this batch, in the source's own format; it is journaled
   * @param gap why events may be missing before or in this batch; empty if none are
   * @param receipts opaque values for {@link #taken}
   */
  record Batch(List<Change> changes, String position, Optional<String> gap, List<String> receipts) {
    public Batch {
      changes = List.copyOf(changes);
      receipts = List.copyOf(receipts);
    }
  }

  /**
   * Returns the source's name, which is the same for all mounts that use it. It is journaled and
   * shown, so it must contain no secret. At most 512 characters. No I/O.
   */
  String name();

  /**
   * Checks that the source exists and is readable, before a mount uses it. Consumes no events.
   *
   * @throws UfsException as {@link #next}
   */
  void check(StoreDeadline deadline);

  /**
   * Waits for events until the deadline, and returns those that have arrived, possibly none. A
   * batch that is not {@link #taken} is delivered again, immediately or later.
   *
   * @param position the position to resume after; empty for a first read, in which case events
   *     begin now and the first batch reports a gap
   * @param most the approximate maximum number of changes
   * @throws UfsException ABSENT (there is no such source), DENIED, UNSUPPORTED, REFUSED,
   *     UNAVAILABLE, UNKNOWN
   */
  Batch next(String position, int most, StoreDeadline deadline);

  /**
   * Acknowledges a batch that was journaled, so that the source may discard it. If the source keeps
   * it, the batch is delivered again.
   *
   * @throws UfsException as {@link #next}
   */
  void taken(Batch batch, StoreDeadline deadline);

  /**
   * Why some changes may go unreported although the source can be read, as of the last {@link
   * #next}. It is journaled and shown. No I/O.
   */
  default Optional<String> warning() {
    return Optional.empty();
  }

  /**
   * How many edits the source had left after the last {@link #next}; empty if it cannot tell. No
   * I/O.
   */
  default OptionalLong backlog() {
    return OptionalLong.empty();
  }

  /** Empty unless the source can prove that it has delivered every change. No I/O. */
  default Optional<EventBarrier> barrier() {
    return Optional.empty();
  }

  /** Whether further events were already waiting after the last {@link #next}. No I/O. */
  default boolean hasMore() {
    return false;
  }

  /**
   * Allows the source to ignore the entries with these names, and everything below them. Called
   * before the first {@link #next}. No I/O.
   */
  default void ignore(Predicate<String> names) {}

  /**
   * Accepts a notification that the store has sent to a webhook, for {@link #next} to return.
   * Thread-safe; no I/O.
   *
   * @return completes when its changes are {@link #taken}, and fails if the source is closed first
   * @throws MetadataException INVALID_ARGUMENT if it is malformed; BUSY if too many are waiting;
   *     UNSUPPORTED if this source has no webhook
   */
  default CompletableFuture<Void> push(String notification) {
    throw new MetadataException(ErrorCode.UNSUPPORTED, name() + " has no webhook");
  }

  /**
   * Returns the changes that a notification names, without accepting it. Called after a {@link
   * #next}, by its thread. No I/O.
   *
   * @throws MetadataException INVALID_ARGUMENT if it is malformed
   */
  default List<Change> parse(String notification) {
    return List.of();
  }

  @Override
  void close();
}
