package io.cadastre.server.namespace.upkeep;

import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.server.transaction.StoredAnswers;
import java.util.Arrays;
import java.util.function.Predicate;

/**
 * Finds the users who have more than their max-min fair share of the stored answers. A client's
 * answers can only be removed in order, so they all count for the user of its oldest one. Users are
 * counted by the hash of their name, which bounds the memory; a user who collides with a busy one
 * is treated like that one.
 */
final class AnswerShares {
  private static final int BUCKETS = 1 << 14;

  private AnswerShares() {}

  /** Reads all keys of the table. Returns a test for user names. */
  static Predicate<String> usersOverShare(AppliedView view, long maxAnswers) {
    long[] counts = count(view);
    long share = share(counts, maxAnswers);
    return user -> counts[bucket(user)] > share;
  }

  private static long[] count(AppliedView view) {
    long[] counts = new long[BUCKETS];
    try (RowCursor rows = view.scan(Family.OPERATIONS, new byte[0], null)) {
      long client = 0;
      int bucket = -1;
      for (; rows.valid(); rows.next()) {
        byte[] key = rows.key();
        if (KeyLayout.sequenceOf(key) == KeyLayout.WATERMARK) {
          continue;
        }
        if (bucket < 0 || KeyLayout.clientOf(key) != client) {
          client = KeyLayout.clientOf(key);
          bucket = bucket(StoredAnswers.parse(rows.value()).getUser());
        }
        counts[bucket]++;
      }
    }
    return counts;
  }

  /** The largest share with which all users fit: what small users leave goes to the large ones. */
  private static long share(long[] counts, long maxAnswers) {
    long[] ascending = Arrays.stream(counts).sorted().toArray();
    long left = maxAnswers;
    for (int i = 0; i < ascending.length; i++) {
      long equalPart = left / (ascending.length - i);
      if (ascending[i] > equalPart) {
        return equalPart;
      }
      left -= ascending[i];
    }
    return Long.MAX_VALUE;
  }

  private static int bucket(String user) {
    return Math.floorMod(user.hashCode(), BUCKETS);
  }
}
