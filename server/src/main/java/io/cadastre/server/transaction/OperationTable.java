package io.cadastre.server.transaction;

import io.cadastre.core.api.proto.Done;
import io.cadastre.core.api.proto.OperationId;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.json.Json;
import io.cadastre.core.time.ClockOffset;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.raft.ClusterClock;
import io.cadastre.journal.record.proto.OperationAnswer;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Detects retries of calls that were already answered. The responses are rows of the inode store,
 * which this class looks up. It also tracks how far each client has acknowledged its responses
 * (RIFL's "first incomplete", Lee et al., SOSP 2015), so that those can expire early. Thread-safe.
 *
 * <p>The id of a rename or delete on a mount, which can take hours, does not expire while the
 * change is running or has a stored response. The keys of responses omit the id's time, so one
 * range delete removes a client's responses.
 */
public final class OperationTable {
  /** Far more than synchronized clocks differ, and far less than the default window of ids. */
  private static final long MAX_TIME_ERROR_MILLIS = TimeUnit.MINUTES.toMillis(1);

  private final long lifeMillis;
  private final long repairMillis;
  private final Runnable admission;
  private final Map<Long, Long> acknowledged = new ConcurrentHashMap<>();

  /**
   * @param lifeMillis the TTL of a response; an id older than half of it is refused
   * @param repairMillis the time to which cluster time was last set back; 0 if it never was
   * @param admission throws a {@link MetadataException} while all new mutations are to be refused
   */
  public OperationTable(long lifeMillis, long repairMillis, Runnable admission) {
    this.lifeMillis = lifeMillis;
    this.repairMillis = repairMillis;
    this.admission = admission;
  }

  /** Whether cluster time is so far from the wall clock that it should be repaired. */
  public boolean isWrong(long clusterMillis, long wallMillis) {
    return Math.abs(clusterMillis - wallMillis) > Math.min(MAX_TIME_ERROR_MILLIS, lifeMillis / 2);
  }

  /** What is wrong with cluster time, and how to repair it; empty if it is right. */
  public Optional<String> timeProblem(ClusterClock clock) {
    long clusterMillis = clock.millis();
    long wallMillis = clock.wallMillis();
    return isWrong(clusterMillis, wallMillis)
        ? Optional.of(
            "Cluster time is "
                + ClockOffset.text(clusterMillis - wallMillis)
                + " the masters' clocks. Check those clocks, then run `cadastre quorum repair-time`")
        : Optional.empty();
  }

  /** Refuses an id for which it could no longer be determined whether it took effect. */
  public void admit(OperationId id, ClusterClock clock) {
    if (id.getClient() == 0 || id.getSequence() <= 0) {
      throw MetadataException.invalid(
          "operation_id", "client must not be 0 and sequence must count up from 1");
    }
    long clusterMillis = clock.millis();
    long mintedMillis = id.getMintedMillis();
    if (!isInWindow(mintedMillis, clusterMillis)) {
      throw expired(id, clusterMillis, blame(mintedMillis, clock));
    }
    // The jump that was repaired may have removed both the answer and the watermark of such an id.
    if (mintedMillis < repairMillis) {
      throw expired(
          id,
          clusterMillis,
          "The operation id is from before the repair of cluster time at "
              + Json.utc(repairMillis)
              + ", or the client's clock is slow");
    }
  }

  private boolean isInWindow(long mintedMillis, long nowMillis) {
    return Math.abs(nowMillis - mintedMillis) <= lifeMillis / 2;
  }

  private String blame(long mintedMillis, ClusterClock clock) {
    long wallMillis = clock.wallMillis();
    String offset = ClockOffset.text(mintedMillis - wallMillis);
    return timeProblem(clock)
        .filter(problem -> isInWindow(mintedMillis, wallMillis))
        .orElse(
            "The time of the operation id is "
                + offset
                + " the masters' clocks. "
                + (mintedMillis < wallMillis ? "The id is too old, or the" : "The")
                + " client's clock is wrong. If the masters' clocks are wrong instead, correct"
                + " them and run `cadastre quorum repair-time`");
  }

  private static MetadataException expired(OperationId id, long clusterMillis, String cause) {
    return new MetadataException(
            ErrorCode.OPERATION_ID_EXPIRED,
            cause + ". The master cannot determine whether this operation already took effect")
        .with("minted_millis", id.getMintedMillis())
        .with("cluster_millis", clusterMillis);
  }

  /**
   * Refuses a new mutation while this master accepts none. A retry of an answered one still gets
   * its response.
   *
   * @throws MetadataException BUSY
   */
  public void checkRoom() {
    admission.run();
  }

  /**
   * Returns the stored response for this id, if there is one.
   *
   * @throws MetadataException OPERATION_ID_REUSED if it belongs to another request or user;
   *     OPERATION_ID_EXPIRED if the client's responses up to this id have been removed
   */
  public Optional<Applied> find(OperationId id, String user, byte[] digest, AppliedView view) {
    if (!view.answers().mayHave(id.getClient(), id.getSequence())) {
      return Optional.empty();
    }
    byte[] row = view.get(Family.OPERATIONS, KeyLayout.operation(id.getClient(), id.getSequence()));
    if (row != null) {
      OperationAnswer answer = StoredAnswers.parse(row);
      Done done = StoredAnswers.done(answer);
      checkSame(answer.getUser(), StoredAnswers.requestDigest(answer, done), user, digest);
      return Optional.of(
          new Applied(done, answer.getStateIndex(), view.term(), List.of()).repeated());
    }
    byte[] watermark =
        view.get(Family.OPERATIONS, KeyLayout.operation(id.getClient(), KeyLayout.WATERMARK));
    // An id that is a whole TTL younger than the watermark belongs to a new user of the number.
    if (watermark != null
        && id.getSequence() < KeyLayout.idOf(watermark)
        && id.getMintedMillis() - lifeMillis <= ByteBuffer.wrap(watermark).getLong(Long.BYTES)) {
      throw new MetadataException(
          ErrorCode.OPERATION_ID_EXPIRED,
          "The results up to this operation id were acknowledged by the client or have expired, so"
              + " the id cannot be used again");
    }
    return Optional.empty();
  }

  /**
   * Refuses an id that was used for another request, or by another user.
   *
   * @throws MetadataException OPERATION_ID_REUSED
   */
  static void checkSame(String firstUser, byte[] firstDigest, String user, byte[] digest) {
    if (!firstUser.equals(user) || !Arrays.equals(firstDigest, digest)) {
      throw new MetadataException(
          ErrorCode.OPERATION_ID_REUSED,
          "The operation id was used before for another request or by another user");
    }
  }

  /** Records that the client has received the responses for all sequences below this one. */
  public void acknowledge(long client, long below) {
    if (below > 1) {
      acknowledged.merge(client, below, Math::max);
    }
  }

  /** Removes and returns the acknowledgments since the last call. */
  public Map<Long, Long> takeAcknowledged() {
    Map<Long, Long> taken = new java.util.HashMap<>();
    for (Long client : acknowledged.keySet()) {
      Long below = acknowledged.remove(client);
      if (below != null) {
        taken.put(client, below);
      }
    }
    return taken;
  }
}
