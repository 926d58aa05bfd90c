package io.cadastre.server.state.admission;

import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The requests that wait in an {@link Admission}. Users who hold fewer slots come first, and each
 * user's requests stay in order. The room in the queue is itself divided into shares. Not
 * thread-safe.
 */
final class WaitQueue {
  /** One user's waiting requests; never empty. */
  private static final class Line {
    final User user;
    final Set<Permit> permits = new LinkedHashSet<>();

    // The sort key. Changed only while the line is outside the sorted set.
    int held;
    long turn;

    Line(User user) {
      this.user = user;
    }

    Permit head() {
      return permits.iterator().next();
    }
  }

  private final Shares room;
  private final Shares slots;
  private final Map<User, Line> lines = new HashMap<>();
  private final Set<Line> operators = new LinkedHashSet<>();
  private final TreeSet<Line> order =
      new TreeSet<>(
          Comparator.<Line>comparingInt(line -> line.held).thenComparingLong(line -> line.turn));
  private long turns;

  /**
   * @param slots what the requests wait for
   */
  WaitQueue(int capacity, Shares slots) {
    this.room = new Shares(capacity);
    this.slots = slots;
  }

  boolean isEmpty() {
    return lines.isEmpty();
  }

  boolean has(User user) {
    return !isEmpty() && lines.containsKey(user);
  }

  boolean hasRoom(Permit permit) {
    return room.fitsWhole(permit.user, permit.count);
  }

  /** The number of slots that are waited for. */
  int slots() {
    return room.total();
  }

  void add(Permit permit) {
    Line line = lines.get(permit.user);
    if (line == null) {
      line = new Line(permit.user);
      lines.put(line.user, line);
      insert(line);
      if (line.user.operator()) {
        operators.add(line);
      }
    }
    line.permits.add(permit);
    room.take(permit.user, permit.count);
    permit.queued = true;
  }

  void remove(Permit permit) {
    Line line = lines.get(permit.user);
    line.permits.remove(permit);
    room.release(permit.user, permit.count);
    permit.queued = false;
    if (line.permits.isEmpty()) {
      lines.remove(line.user);
      order.remove(line);
      operators.remove(line);
    }
  }

  /** Must be called when the number of slots that a user holds has changed. */
  void reorder(User user) {
    Line line = isEmpty() ? null : lines.get(user);
    if (line != null) {
      order.remove(line);
      insert(line);
    }
  }

  private void insert(Line line) {
    line.held = slots.held(line.user);
    line.turn = turns++;
    order.add(line);
  }

  /** The request to admit next, or null. Only operators' requests are tried on the reserve. */
  Permit first(Predicate<Permit> fits, Predicate<Permit> fitsReserve) {
    for (Line line : order) {
      if (fits.test(line.head())) {
        return line.head();
      }
      if (!slots.fits(line.user, 1)) {
        // All later users hold at least as much.
        break;
      }
    }
    for (Line line : operators) {
      if (fitsReserve.test(line.head())) {
        return line.head();
      }
    }
    return null;
  }

  Optional<User> neediest() {
    return order.isEmpty() ? Optional.empty() : Optional.of(order.first().user);
  }

  List<Permit> overdue(long nowNanos) {
    return order.stream()
        .flatMap(line -> line.permits.stream())
        .filter(permit -> nowNanos - permit.deadlineNanos >= 0)
        .toList();
  }
}
