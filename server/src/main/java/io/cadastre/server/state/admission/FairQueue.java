package io.cadastre.server.state.admission;

import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;

/**
 * A bounded queue in which users take turns, and in which each user gets a {@link Shares share} of
 * the room. Each user's elements stay in order. Not thread-safe.
 */
public final class FairQueue<T> {
  private final Shares room;

  /** In the order of the users' turns; no line is empty. */
  private final Map<User, ArrayDeque<T>> lines = new LinkedHashMap<>();

  public FairQueue(int capacity) {
    room = new Shares(capacity);
  }

  public boolean hasRoom(User user) {
    return room.fits(user, 1);
  }

  /** Returns false, and adds nothing, if the user's share is full. */
  public boolean offer(User user, T element) {
    if (!hasRoom(user)) {
      return false;
    }
    room.take(user, 1);
    lines.computeIfAbsent(user, unused -> new ArrayDeque<>()).add(element);
    return true;
  }

  /** Removes the first eligible element of the first user who has one; null if there is none. */
  public T poll(Predicate<T> eligible) {
    for (Map.Entry<User, ArrayDeque<T>> line : lines.entrySet()) {
      for (Iterator<T> elements = line.getValue().iterator(); elements.hasNext(); ) {
        T element = elements.next();
        if (eligible.test(element)) {
          elements.remove();
          endTurn(line.getKey());
          return element;
        }
      }
    }
    return null;
  }

  private void endTurn(User user) {
    room.release(user, 1);
    ArrayDeque<T> rest = lines.remove(user);
    if (!rest.isEmpty()) {
      lines.put(user, rest);
    }
  }

  public int size() {
    return room.total();
  }

  public boolean isEmpty() {
    return lines.isEmpty();
  }
}
