package io.cadastre.server.state.admission;

import java.util.HashMap;
import java.util.Map;

/**
 * Divides a fixed number of slots among users. A user may hold up to {@value #FACTOR} times as many
 * slots as remain free (dynamic thresholds: Choudhury and Hahne, IEEE/ACM Transactions on
 * Networking, 1998). So one busy user gets 8/9 of the slots, two get 8/17 each, and some slots stay
 * free for a user who arrives later. Not thread-safe.
 */
public final class Shares {
  private static final int FACTOR = 8;

  private final int slots;
  private final Map<User, int[]> held = new HashMap<>();
  private int total;

  public Shares(int slots) {
    this.slots = slots;
  }

  /** The number of slots of which a user who is alone can take this many. */
  public static int slotsFor(int ofOneUser) {
    return ofOneUser + ofOneUser / FACTOR;
  }

  /** Whether a user may hold this many slots if that leaves this many free. */
  static boolean isWithinShare(long held, long free) {
    return free >= 0 && held < FACTOR * (free + 1);
  }

  /** Whether the user's share has room for this many more slots. */
  public boolean fits(User user, int count) {
    return isWithinShare((long) held(user) + count, (long) slots - total - count);
  }

  /**
   * As {@link #fits}, but for a group of slots that cannot be split and must not starve. While any
   * slot is free, a user who holds nothing may take any group. A group that is larger than half of
   * all slots counts as half. The total can therefore exceed the slots, by less than one group.
   */
  boolean fitsWhole(User user, int count) {
    return fits(user, Math.min(count, Math.max(1, slots / 2)))
        || (total < slots && held(user) == 0);
  }

  public void take(User user, int count) {
    held.computeIfAbsent(user, unused -> new int[1])[0] += count;
    total += count;
  }

  public void release(User user, int count) {
    int[] ofUser = held.get(user);
    ofUser[0] -= count;
    total -= count;
    if (ofUser[0] == 0) {
      held.remove(user);
    }
  }

  public int held(User user) {
    int[] ofUser = held.get(user);
    return ofUser == null ? 0 : ofUser[0];
  }

  public int total() {
    return total;
  }

  /** The number of users who hold a slot. */
  int users() {
    return held.size();
  }
}
