package io.cadastre.server.namespace.upkeep;

import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.proto.ExpireOperations;
import io.cadastre.journal.record.proto.OperationAnswer;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.server.transaction.StoredAnswers;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.function.Predicate;

/**
 * Finds what can be removed from the table of stored answers: each client's leading run of old
 * answers, and the watermarks of silent clients. A watermark never sinks. Rows are ordered by
 * client and sequence, with a client's watermark last.
 *
 * @param oldestMillis an answer whose id was minted before this cluster time is old
 * @param latestMillis one whose id was minted after this is old too: a wrong clock has dated it
 * @param forgottenMillis a watermark from before this cluster time can go
 * @param evictedUpTo an answer stored at or before this state index is old too, if its client is
 *     evicted
 * @param evicted the users whose clients are evicted
 */
record OldAnswers(
    long oldestMillis,
    long latestMillis,
    long forgottenMillis,
    long evictedUpTo,
    Predicate<String> evicted) {
  /** Clients in one record; about 150 KB. */
  static final int MAX_CLIENTS = 5_000;

  /**
   * Fills one record.
   *
   * @param from the key to start at
   * @return the key to continue at; empty at the end of the table
   */
  Optional<byte[]> find(AppliedView view, byte[] from, ExpireOperations.Builder expire) {
    try (RowCursor rows = view.scan(Family.OPERATIONS, from, null)) {
      while (rows.valid() && expire.getClientsCount() + expire.getForgottenCount() < MAX_CLIENTS) {
        scanClient(view, rows, expire);
      }
      return rows.valid() ? Optional.of(rows.key()) : Optional.empty();
    }
  }

  /** Moves the cursor from the first row of a client to the first row of the next one. */
  private void scanClient(AppliedView view, RowCursor rows, ExpireOperations.Builder expire) {
    long client = KeyLayout.clientOf(rows.key());
    long first = KeyLayout.sequenceOf(rows.key());
    if (first == KeyLayout.WATERMARK) {
      if (watermarkMillis(rows.value()) < forgottenMillis) {
        expire.addForgotten(client);
      }
      rows.next();
      return;
    }
    long watermark = watermark(view, client);
    long below = watermark;
    long count = 0;
    long mintedMillis = 0;
    long upTo =
        evictedUpTo > 0 && evicted.test(StoredAnswers.parse(rows.value()).getUser())
            ? evictedUpTo
            : 0;
    for (; rows.valid() && isOld(rows, client, upTo); rows.next()) {
      below = Math.max(below, KeyLayout.sequenceOf(rows.key()) + 1);
      count++;
      mintedMillis = Math.max(mintedMillis, mintedMillis(view, rows));
    }
    if (count > 0) {
      expire
          .addClientsBuilder()
          .setClient(client)
          .setFrom(first)
          .setBelow(below)
          .setCount(count)
          .setMintedMillis(mintedMillis);
    }
    rows.seek(KeyLayout.operation(client, KeyLayout.WATERMARK));
    if (rows.valid() && KeyLayout.clientOf(rows.key()) == client) {
      rows.next();
    }
  }

  private boolean isOld(RowCursor rows, long client, long upTo) {
    byte[] key = rows.key();
    if (KeyLayout.clientOf(key) != client || KeyLayout.sequenceOf(key) == KeyLayout.WATERMARK) {
      return false;
    }
    OperationAnswer answer = StoredAnswers.parse(rows.value());
    // A row below the watermark is that of a change which has outlasted the client's later calls.
    // Its caller may not have the answer yet.
    return answer.getMintedMillis() < oldestMillis
        || answer.getMintedMillis() > latestMillis
        || answer.getStateIndex() <= upTo;
  }

  /** When an answer's id was minted. 0 if time was never set back, which makes that irrelevant. */
  static long mintedMillis(AppliedView view, RowCursor answer) {
    return view.timeRepairs().index() == 0
        ? 0
        : StoredAnswers.parse(answer.value()).getMintedMillis();
  }

  /**
   * The time before which watermarks can go: they are older than the TTL, and not among the newest
   * of those.
   *
   * @param kept how many stay although they are older than the TTL
   */
  static long forgottenMillis(AppliedView view, long oldestMillis, int kept) {
    PriorityQueue<Long> newest = new PriorityQueue<>();
    try (RowCursor rows = view.scan(Family.OPERATIONS, new byte[0], null)) {
      while (rows.valid()) {
        if (KeyLayout.sequenceOf(rows.key()) != KeyLayout.WATERMARK) {
          rows.seek(KeyLayout.operation(KeyLayout.clientOf(rows.key()), KeyLayout.WATERMARK));
          continue;
        }
        long millis = watermarkMillis(rows.value());
        if (millis < oldestMillis && newest.add(millis) && newest.size() > kept) {
          newest.remove();
        }
        rows.next();
      }
    }
    return newest.isEmpty() ? oldestMillis : newest.element();
  }

  private static long watermarkMillis(byte[] row) {
    return ByteBuffer.wrap(row).getLong(Long.BYTES);
  }

  /** The sequence below which a client's ids are refused; 0 if there is none. */
  static long watermark(AppliedView view, long client) {
    byte[] row = view.get(Family.OPERATIONS, KeyLayout.operation(client, KeyLayout.WATERMARK));
    return row == null ? 0 : KeyLayout.idOf(row);
  }
}
