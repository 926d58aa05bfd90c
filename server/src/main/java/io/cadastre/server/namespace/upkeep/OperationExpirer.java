package io.cadastre.server.namespace.upkeep;

import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.proto.ExpireOperations;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.server.transaction.LeaderTask;
import io.cadastre.server.transaction.Leadership;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;

/**
 * Removes stored answers: acknowledged ones immediately, the others when their TTL ends, or earlier
 * while there are too many and their user has more than a fair share. It removes them only by
 * journaled records, so that all replicas keep the same ones. Each removal leaves a watermark, so
 * an id whose answer is gone is refused and never takes effect twice.
 *
 * <p>A cluster cannot know that all of its clocks are wrong, so the watermarks of the last 10,000
 * silent clients always stay. Refusing the whole range of wrong times instead would stop all writes
 * when that range arrives.
 */
public final class OperationExpirer implements LeaderTask {
  private static final long PERIOD_MILLIS = 500;
  private static final long SCAN_PERIOD_MILLIS = TimeUnit.SECONDS.toMillis(30);

  /**
   * Applies even to a full table: long enough for a client to time out at three masters in turn.
   */
  private static final long MIN_RETENTION_MILLIS = TimeUnit.MINUTES.toMillis(2);

  /**
   * Watermarks that stay beyond their TTL. If cluster time is set back, their ids become young
   * enough again, and only the watermarks refuse them.
   */
  private static final int SILENT_CLIENTS = 10_000;

  private final int silentClients;
  private final long lifeMillis;
  private final long maxAnswers;

  /** The state index at each recent scan, by cluster time. Clients' clocks may be minutes off. */
  private final NavigableMap<Long, Long> scans = new ConcurrentSkipListMap<>();

  /**
   * @param maxAnswers above this many, answers are removed before their TTL ends
   */
  public OperationExpirer(long lifeMillis, long maxAnswers) {
    this(lifeMillis, maxAnswers, SILENT_CLIENTS);
  }

  OperationExpirer(long lifeMillis, long maxAnswers, int silentClients) {
    this.silentClients = silentClients;
    this.lifeMillis = lifeMillis;
    this.maxAnswers = maxAnswers;
  }

  @Override
  public String name() {
    return "expire-operations";
  }

  @Override
  public long runOnce(Leadership leadership) throws InterruptedException {
    removeAcknowledged(leadership);
    // Use separate records, planned after those above. A client that was in both would be counted
    // twice, and its watermark might decrease again.
    long now = leadership.clock().millis();
    if (!scans.isEmpty() && now < scans.lastKey()) {
      // Cluster time was set back.
      scans.clear();
    }
    if (scans.isEmpty() || now - scans.lastKey() >= SCAN_PERIOD_MILLIS) {
      removeOld(leadership, now);
    }
    return PERIOD_MILLIS;
  }

  private static void removeAcknowledged(Leadership leadership) throws InterruptedException {
    ExpireOperations.Builder expire = ExpireOperations.newBuilder();
    for (Map.Entry<Long, Long> client : leadership.operations().takeAcknowledged().entrySet()) {
      try (AppliedView view = leadership.view()) {
        // The rows below the watermark are already gone, and scanning for them would step over all
        // tombstones that are not compacted yet. A row that arrived there later is left to the scan
        // by age. The watermark is raised even without rows, because an id whose last answer was a
        // refusal must not be reused either.
        long from = OldAnswers.watermark(view, client.getKey());
        if (from < client.getValue()) {
          expire.addClients(removal(view, client.getKey(), from, client.getValue()));
        }
      }
      if (expire.getClientsCount() == OldAnswers.MAX_CLIENTS) {
        append(leadership, expire);
        expire.clear();
      }
    }
    append(leadership, expire);
  }

  private void removeOld(Leadership leadership, long nowMillis) throws InterruptedException {
    OldAnswers old = oldAnswers(leadership, nowMillis);
    Optional<byte[]> from = Optional.of(new byte[0]);
    while (from.isPresent()) {
      ExpireOperations.Builder expire = ExpireOperations.newBuilder();
      try (AppliedView view = leadership.view()) {
        from = old.find(view, from.get(), expire);
      }
      append(leadership, expire);
    }
  }

  private OldAnswers oldAnswers(Leadership leadership, long nowMillis) {
    long oldestMillis = nowMillis - lifeMillis;
    try (AppliedView view = leadership.view()) {
      scans.put(nowMillis, view.stateIndex());
      Map.Entry<Long, Long> oldEnough = scans.floorEntry(nowMillis - MIN_RETENTION_MILLIS);
      if (oldEnough != null) {
        scans.headMap(oldEnough.getKey()).clear();
      }
      boolean evicts = oldEnough != null && view.operationCount() > maxAnswers;
      return new OldAnswers(
          oldestMillis,
          view.timeRepairs().index() == 0 ? Long.MAX_VALUE : nowMillis + lifeMillis,
          OldAnswers.forgottenMillis(view, oldestMillis, silentClients),
          evicts ? oldEnough.getValue() : 0,
          evicts ? AnswerShares.usersOverShare(view, maxAnswers) : user -> false);
    }
  }

  private static void append(Leadership leadership, ExpireOperations.Builder expire)
      throws InterruptedException {
    if (expire.getClientsCount() + expire.getForgottenCount() > 0) {
      Journaling.append(leadership, JournalRecord.newBuilder().setExpireOperations(expire).build());
    }
  }

  private static ExpireOperations.Client removal(
      AppliedView view, long client, long from, long below) {
    long count = 0;
    long mintedMillis = 0;
    try (RowCursor rows =
        view.scan(
            Family.OPERATIONS,
            KeyLayout.operation(client, from),
            KeyLayout.operation(client, below))) {
      for (; rows.valid(); rows.next()) {
        count++;
        mintedMillis = Math.max(mintedMillis, OldAnswers.mintedMillis(view, rows));
      }
    }
    return ExpireOperations.Client.newBuilder()
        .setClient(client)
        .setFrom(from)
        .setBelow(below)
        .setCount(count)
        .setMintedMillis(mintedMillis)
        .build();
  }
}
