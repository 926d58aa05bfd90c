package io.cadastre.server.namespace.crosscluster;

import io.cadastre.core.api.proto.ChangeBatch;
import io.cadastre.core.api.proto.ChangePosition;
import io.cadastre.core.api.proto.FollowRequest;
import io.cadastre.core.api.proto.PlaceChange;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.time.Backoff;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.Peer;
import io.cadastre.journal.record.proto.PutPeer;
import io.cadastre.journal.record.proto.PutPosition;
import io.cadastre.journal.record.proto.StoreChanged;
import io.cadastre.server.sync.event.InvalidationWriter;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.server.transaction.effects.SharedPlaces;
import io.cadastre.ufs.spi.StorePlace;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the changes of one peer cluster while this master leads. In a loop, it requests the
 * changes after the known position from any master of the peer, and journals them together with the
 * new position. So a restart, a failover on either side or a lost connection only causes a delay,
 * and a duplicate change costs one lookup. If the peer no longer has the changes after the
 * position, everything that both clusters have mounted is invalidated.
 *
 * <p>Runs on one thread. Any thread may call {@link #state}.
 */
final class PeerFollower implements Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(PeerFollower.class);
  private static final int LONGEST_WAIT_MILLIS = 1_000;
  private static final long JOURNAL_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final Backoff BACKOFF = Backoff.ofMillis(100, 2_000);

  private final Leadership leadership;
  private final ClusterCalls calls;
  private final String peerId;
  private final int waitMillis;
  private final InvalidationWriter invalidations;
  private final PeerState state = new PeerState();
  private volatile boolean stopped;

  // Used only by the follower's thread.
  private PutPosition known;
  private long journaledNanos;

  /** The position before the mounts were last read. */
  private PutPosition earlier;

  private int address;
  private int retries;

  /**
   * @param silenceNanos the time after which the peer is out of contact; an idle peer must respond
   *     several times within it
   */
  PeerFollower(Leadership leadership, ClusterCalls calls, String peerId, long silenceNanos) {
    this.waitMillis =
        (int) Math.min(LONGEST_WAIT_MILLIS, TimeUnit.NANOSECONDS.toMillis(silenceNanos) / 10);
    this.leadership = leadership;
    this.calls = calls;
    this.peerId = peerId;
    this.invalidations = new InvalidationWriter(leadership);
  }

  PeerState state() {
    return state;
  }

  void stop() {
    stopped = true;
  }

  @Override
  public void run() {
    try {
      follow();
    } finally {
      state.end(
          leadership.isClosed()
              ? new MetadataException(ErrorCode.NOT_LEADER, "This master is no longer the leader")
              : new MetadataException(
                  ErrorCode.UNAVAILABLE, "The subscription to the other cluster has ended"));
    }
  }

  private void follow() {
    while (!stopped && !leadership.isClosed()) {
      try {
        if (!once()) {
          return;
        }
        retries = 0;
      } catch (MetadataException e) {
        address++;
        state.failed(e.getMessage());
        LOG.debug("Cannot receive changes from cluster {}: {}", peerId, e.getMessage());
        if (!pause()) {
          return;
        }
      } catch (InterruptedException e) {
        return;
      } catch (RuntimeException e) {
        LOG.error(
            "The subscription to cluster {} failed with an internal error; retrying", peerId, e);
        state.failed("internal error, see the master's log: " + e);
        if (!pause()) {
          return;
        }
      }
    }
  }

  private boolean pause() {
    try {
      long pauseMillis = BACKOFF.millis(retries++);
      Thread.sleep(pauseMillis / 2 + ThreadLocalRandom.current().nextLong(pauseMillis / 2 + 1));
      return true;
    } catch (InterruptedException e) {
      return false;
    }
  }

  /**
   * Sends one request, and journals the new changes.
   *
   * @return false if the peer is no longer to be followed
   * @throws MetadataException if the peer does not respond, or the journal refuses the changes
   */
  boolean once() throws InterruptedException {
    PutPeer peer;
    String ownId;
    List<StorePlace> places;
    try (AppliedView view = leadership.view()) {
      ownId = view.clusterId();
      places = Places.topmost(Places.mounted(view).values());
      Optional<Peer> row =
          SharedPlaces.cluster(view, peerId).filter(found -> !found.getEntry().getLeft());
      if (row.isEmpty() || row.get().getEntry().getAddressesCount() == 0) {
        return false;
      }
      peer = row.get().getEntry();
      if (known == null && row.get().hasPosition()) {
        known = row.get().getPosition();
        state.known(known.getStateIndex());
      }
    }
    List<StorePlace> unknown = new ArrayList<>();
    PutPosition from = known == null ? null : widened(peer, places, unknown);
    long asked = System.nanoTime();
    ChangeBatch batch =
        calls.follow(
            peer.getAddresses(Math.floorMod(address, peer.getAddressesCount())),
            question(ownId, from, places));
    requireNoLowerEpoch(batch);
    earlier = from;
    take(peer, batch, places, from, unknown);
    state.heard(batch, asked);
    state.known(known.getStateIndex());
    return true;
  }

  /** Old masters that run again after a recovery do not know their cluster's current changes. */
  private void requireNoLowerEpoch(ChangeBatch batch) {
    long epoch = batch.getThrough().getEpoch();
    if (known != null && epoch < known.getEpoch()) {
      throw new MetadataException(
          ErrorCode.UNAVAILABLE,
          "its master serves epoch "
              + epoch
              + ", which epoch "
              + known.getEpoch()
              + " has replaced; see \"Old masters after a recovery\" in"
              + " docs/operating/recovery.md");
    }
  }

  /**
   * Returns the position from which to request changes. A place that was mounted since the last
   * request may already have been loaded and then changed, so the previous batch is requested
   * again.
   */
  private PutPosition widened(PutPeer peer, List<StorePlace> places, List<StorePlace> unknown) {
    List<StorePlace> followed = known.getPlacesList().stream().map(Places::of).toList();
    if (Places.areAllIn(places, followed)) {
      return known;
    }
    if (earlier != null) {
      return earlier;
    }
    List<StorePlace> added =
        places.stream().filter(place -> !Places.areAllIn(List.of(place), followed)).toList();
    unknown.addAll(Places.common(added, ClusterRegistry.places(peer)));
    return known;
  }

  private FollowRequest question(String ownId, PutPosition from, List<StorePlace> places) {
    FollowRequest.Builder question =
        FollowRequest.newBuilder()
            .setClusterId(ownId)
            .setOfClusterId(peerId)
            .addAllPlaces(places.stream().map(Places::toProto).toList())
            .setWaitMillis(waitMillis)
            .setConfirmed(state.mustConfirm(TimeUnit.MILLISECONDS.toNanos(2L * waitMillis)));
    if (from != null) {
      question.setPosition(
          ChangePosition.newBuilder()
              .setEpoch(from.getEpoch())
              .setGroupId(from.getGroupId())
              .setStateIndex(from.getStateIndex())
              .setChangeIndex(from.getChangeIndex())
              .setChangeMillis(from.getChangeMillis()));
    }
    return question.build();
  }

  /**
   * Journals a batch's changes, and then the new position.
   *
   * @param unknown places in which anything may have changed; the batch may add to them
   */
  private void take(
      PutPeer peer,
      ChangeBatch batch,
      List<StorePlace> places,
      PutPosition from,
      List<StorePlace> unknown)
      throws InterruptedException {
    PutPosition.Builder position = position(batch, places);
    boolean gone = !batch.getResetReason().isEmpty();
    if (from == null || gone) {
      batch.getPlacesList().forEach(place -> unknown.add(Places.of(place)));
    }
    if (gone) {
      LOG.warn(
          "Invalidating all paths shared with cluster {}: {}",
          peer.getName(),
          batch.getResetReason());
      position
          .setResets(position.getResets() + 1)
          .setResetMillis(leadership.clock().millis())
          .setResetReason(batch.getResetReason());
    }
    List<StorePlace> roots = ClusterRegistry.places(peer);
    List<StoreChanged> changes = new ArrayList<>();
    for (PlaceChange change : batch.getChangesList()) {
      StorePlace place = Places.of(change.getPlace());
      // A cluster reports the root of its mount when it has missed store events.
      if (change.getBelow() && roots.contains(place)) {
        unknown.add(place);
      } else {
        changes.add(changed(place, change));
      }
    }
    invalidate(unknown);
    PutPosition next = position.build();
    boolean placesChanged = known == null || !known.getPlacesList().equals(next.getPlacesList());
    boolean news = !changes.isEmpty() || !unknown.isEmpty();
    if (news || placesChanged || System.nanoTime() - journaledNanos > JOURNAL_NANOS) {
      if (!invalidations.journal(changes, Records.of(next))) {
        throw new MetadataException(
            ErrorCode.BUSY,
            "directories that it changed are being created or renamed in this cluster");
      }
      journaledNanos = System.nanoTime();
    }
    known = next;
  }

  private PutPosition.Builder position(ChangeBatch batch, List<StorePlace> places) {
    ChangePosition through = batch.getThrough();
    return (known == null ? PutPosition.newBuilder() : known.toBuilder())
        .clearPlaces()
        .setClusterId(peerId)
        .setEpoch(through.getEpoch())
        .setGroupId(through.getGroupId())
        .setStateIndex(through.getStateIndex())
        .setChangeIndex(through.getChangeIndex())
        .setChangeMillis(through.getChangeMillis())
        .addAllPlaces(places.stream().map(Places::toRow).toList());
  }

  private void invalidate(List<StorePlace> places) throws InterruptedException {
    if (places.isEmpty()) {
      return;
    }
    List<JournalRecord> records = new ArrayList<>();
    try (AppliedView view = leadership.view()) {
      Places.invalidations(view, places).values().forEach(records::addAll);
    }
    ClusterRegistryUpdater.append(leadership, records);
  }

  private static StoreChanged changed(StorePlace place, PlaceChange reported) {
    return StoreChanged.newBuilder()
        .setRealm(place.realm())
        .setPath(place.path())
        .setBelow(reported.getBelow())
        .setEntries(reported.getEntries())
        .setTold(true)
        .build();
  }
}
