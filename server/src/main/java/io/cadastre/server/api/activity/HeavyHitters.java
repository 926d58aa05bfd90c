package io.cadastre.server.api.activity;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.function.ToLongFunction;

/**
 * The keys with the most calls or the most time, in bounded memory. Not thread-safe.
 *
 * <p>This is the Misra-Gries summary, once for each of the two measures. Besides its tally, a key
 * has a credit of calls and one of time. When the table is full, the {@link #RANK}th largest credit
 * is subtracted from all credits, and the keys without any are dropped. Each subtraction takes at
 * least RANK times that amount out of the total, so all of them together take at most 1/RANK of the
 * total from one key. A tally therefore never overcounts, and lacks at most that much.
 */
final class HeavyHitters {
  static final int RANK = 256;

  /** Fewer than twice RANK keys survive a purge, so purges are at least as many inserts apart. */
  static final int CAPACITY = 4 * RANK;

  private final Map<String, Entry> entries = new HashMap<>();

  private static final class Entry {
    private final Tally tally = new Tally();
    private long callCredit;
    private long timeCredit;
  }

  void add(String key, Sample sample) {
    Entry entry = entries.computeIfAbsent(key, unused -> new Entry());
    entry.tally.add(sample);
    entry.callCredit += sample.weight();
    entry.timeCredit += sample.nanos() * sample.weight();
    if (entries.size() >= CAPACITY) {
      purge();
    }
  }

  private void purge() {
    long calls = atRank(entries.values(), entry -> entry.callCredit);
    long time = atRank(entries.values(), entry -> entry.timeCredit);
    for (Entry entry : entries.values()) {
      entry.callCredit = Math.max(0, entry.callCredit - calls);
      entry.timeCredit = Math.max(0, entry.timeCredit - time);
    }
    entries.values().removeIf(entry -> entry.callCredit == 0 && entry.timeCredit == 0);
  }

  private static long atRank(Collection<Entry> all, ToLongFunction<Entry> credit) {
    return all.stream().mapToLong(credit).sorted().toArray()[all.size() - RANK];
  }

  /** Adds its tallies to those of later periods. */
  void addTo(Map<String, Tally> later) {
    entries.forEach(
        (key, entry) -> later.computeIfAbsent(key, unused -> new Tally()).addEarlier(entry.tally));
  }
}
