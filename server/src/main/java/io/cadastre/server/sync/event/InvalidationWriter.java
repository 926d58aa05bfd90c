package io.cadastre.server.sync.event;

import com.google.protobuf.InvalidProtocolBufferException;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.time.Backoff;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.OpenIntent;
import io.cadastre.journal.record.proto.PutMount;
import io.cadastre.journal.record.proto.StoreChanged;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.server.transaction.MetadataExceptions;
import io.cadastre.server.transaction.OpenIntents;
import io.cadastre.server.transaction.SteppedIntent;
import io.cadastre.ufs.spi.StorePlace;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Journals the changes that a store or a peer cluster has reported, together with the position up
 * to which that source has been read. Applying a change invalidates the paths that it affects. Not
 * thread-safe.
 */
public final class InvalidationWriter {
  /** Limit on the changes in one operation, which may have 1 MiB in total. */
  private static final int MAX_BYTES = 512 << 10;

  private static final Backoff POLLING = Backoff.ofMillis(20, 1_000);
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final Leadership leadership;

  public InvalidationWriter(Leadership leadership) {
    this.leadership = leadership;
  }

  /**
   * Journals the changes, in as many operations as they need.
   *
   * @param position the last record of the last operation
   * @return false if this cluster is still creating or renaming a directory above one of the
   *     changes. Paths in that directory do not resolve until then, so the position is not
   *     journaled and the caller must submit the changes again
   */
  public boolean journal(List<StoreChanged> changes, JournalRecord position)
      throws InterruptedException {
    List<JournalRecord> records = new ArrayList<>();
    int bytes = 0;
    for (StoreChanged change : changes) {
      if (bytes > MAX_BYTES) {
        append(records);
        records.clear();
        bytes = 0;
      }
      records.add(Records.of(change));
      bytes += change.getSerializedSize();
    }
    if (isUnderWay(changes)) {
      append(records);
      return awaitSettled(changes) && journal(changes, position);
    }
    records.add(position);
    append(records);
    return true;
  }

  private boolean awaitSettled(List<StoreChanged> changes) throws InterruptedException {
    long begin = System.nanoTime();
    for (int polls = 0; isUnderWay(changes); polls++) {
      if (System.nanoTime() - begin > PATIENCE_NANOS) {
        return false;
      }
      Thread.sleep(POLLING.millis(polls));
    }
    return true;
  }

  /** Whether this cluster has an open intent on a directory above one of the changes. */
  private boolean isUnderWay(List<StoreChanged> changes) {
    try (AppliedView view = leadership.view()) {
      for (OpenIntent intent : OpenIntents.stored(view)) {
        PutMount mount = view.storedMount(intent.getMountId());
        if (!mount.getPlaceRealm().isEmpty() && !isLengthy(intent)) {
          StorePlace root = new StorePlace(mount.getPlaceRealm(), mount.getPlacePath());
          for (String path : intent.getStorePathsList()) {
            StorePlace at = root.resolve(path);
            if (changes.stream().anyMatch(change -> isBelow(change, at))) {
              return true;
            }
          }
        }
      }
      return false;
    }
  }

  /** Such a change invalidates its paths when it ends, so the mount's events need not wait. */
  private boolean isLengthy(OpenIntent intent) {
    return leadership
        .intents()
        .stepped(intent.getClient(), intent.getSequence())
        .filter(SteppedIntent::isLengthy)
        .isPresent();
  }

  private static boolean isBelow(StoreChanged change, StorePlace at) {
    return change.getRealm().equals(at.realm()) && change.getPath().startsWith(at.path() + "/");
  }

  static MetadataException corrupt(InvalidProtocolBufferException cause) {
    return new MetadataException(ErrorCode.CORRUPT, "A stored row cannot be parsed", cause);
  }

  static StoreChanged changed(StorePlace place, boolean below) {
    return StoreChanged.newBuilder()
        .setRealm(place.realm())
        .setPath(place.path())
        .setBelow(below)
        .build();
  }

  void append(List<JournalRecord> records) throws InterruptedException {
    try {
      leadership.appendBlocking(List.copyOf(records)).get();
    } catch (ExecutionException e) {
      throw MetadataExceptions.unwrap(e);
    }
  }
}
