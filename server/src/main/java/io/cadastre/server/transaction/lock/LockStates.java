package io.cadastre.server.transaction.lock;

import io.cadastre.core.time.TimeSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;

/**
 * The state and rules of the lock table, without threads or futures: which request is granted, and
 * which waiters a release unblocks. Not thread-safe; guarded by the table.
 *
 * <p>A waiter is in the queue of each of its keys, and holds none. It waits only for holders and
 * for earlier waiters, so there is no cycle. Once it is the oldest waiter and its {@link
 * LockSettings#patience} has expired, no other request passes it, so it is granted as soon as the
 * current holders release.
 *
 * <p>A grant never unblocks another request, because a holder blocks at least the requests that it
 * blocked as a waiter. The passing of time unblocks none either. So the queues are checked only
 * when a key is freed or a waiter leaves.
 */
final class LockStates {
  /** The ticket of a request that is not queued yet, and so comes after all waiters. */
  private static final long NEWEST = Long.MAX_VALUE;

  /** The limit on calls bounds the memory of the requests with up to this many keys. */
  private static final int SMALL_KEYS = 64;

  /** The keys of all larger requests. A key that is waited for needs about 300 bytes. */
  static final int MAX_LARGE_KEYS = 131_072;

  private final TimeSource time;
  private final Map<LockKey, KeyState> states = new HashMap<>();
  private final LinkedHashSet<Waiter> waiters = new LinkedHashSet<>();

  /** Empty except during a release. It is a field so that a release allocates less. */
  private final ArrayList<Waiter> candidates = new ArrayList<>();

  private LockedPaths newest;
  private int handles;
  private long locks;
  private long largeKeys;

  LockStates(TimeSource time) {
    this.time = time;
  }

  /**
   * Grants a new handle's request if all its keys are available.
   *
   * @param found an empty array with one slot for each key; the handle owns it if the request is
   *     granted, and otherwise it must be discarded
   * @return -1 if granted; otherwise the index of the first blocked key, and nothing is held
   */
  int tryGrant(LockedPaths handle, KeyState[] found) {
    LockRequest request = handle.request();
    for (int i = 0; i < found.length; i++) {
      KeyState state = states.get(request.key(i));
      if (state != null && !state.admits(request.isExclusive(i), NEWEST, time)) {
        return i;
      }
      found[i] = state;
    }
    for (int i = 0; i < found.length; i++) {
      if (found[i] == null) {
        found[i] = newState(request.key(i));
      }
      found[i].hold(request.isExclusive(i));
    }
    handle.states = found;
    link(handle);
    locks += found.length;
    return -1;
  }

  /** Whether the table has memory for a request. It always has for one. */
  boolean hasRoom(LockRequest request) {
    return largeKeys == 0
        || largeKeys(request) == 0
        || largeKeys + request.size() <= MAX_LARGE_KEYS;
  }

  private static int largeKeys(LockRequest request) {
    return request.size() > SMALL_KEYS ? request.size() : 0;
  }

  private void link(LockedPaths handle) {
    largeKeys += largeKeys(handle.request());
    handle.next = newest;
    if (newest != null) {
      newest.previous = handle;
    }
    newest = handle;
    handles++;
  }

  private void unlink(LockedPaths handle) {
    largeKeys -= largeKeys(handle.request());
    if (handle.previous == null) {
      newest = handle.next;
    } else {
      handle.previous.next = handle.next;
    }
    if (handle.next != null) {
      handle.next.previous = handle.previous;
    }
    handle.previous = null;
    handle.next = null;
    handles--;
  }

  /** Whether a lock is held or awaited at or below a path, or held exclusively above it. */
  boolean isContended(LockRequest write) {
    for (int i = 0; i < write.size(); i++) {
      KeyState state = states.get(write.key(i));
      if (state != null && (write.isExclusive(i) || state.isHeldExclusively())) {
        return true;
      }
    }
    return false;
  }

  /** The granted requests of all other owners. */
  List<LockedPaths> grantedToOthers(Object owner) {
    List<LockedPaths> granted = new ArrayList<>(0);
    for (LockedPaths held = newest; held != null; held = held.next) {
      if (held.owner != owner) {
        granted.add(held);
      }
    }
    return granted;
  }

  private KeyState newState(LockKey key) {
    KeyState state = new KeyState(key);
    states.put(key, state);
    return state;
  }

  /** Puts a waiter at the end of the queue of each of its keys. */
  void enqueue(Waiter waiter) {
    LockRequest request = waiter.request();
    waiter.handle.states = new KeyState[request.size()];
    for (int i = 0; i < request.size(); i++) {
      KeyState state = states.get(request.key(i));
      if (state == null) {
        state = newState(request.key(i));
      }
      state.add(waiter, request.isExclusive(i));
      waiter.handle.states[i] = state;
    }
    waiters.add(waiter);
    largeKeys += largeKeys(request);
  }

  boolean isWaiting(Waiter waiter) {
    return waiters.contains(waiter);
  }

  /** Removes a waiter from all queues. Grants and collects the waiters that this unblocks. */
  void abandon(Waiter waiter, List<Waiter> granted) {
    leaveQueues(waiter);
    wake(waiter.request(), takeStates(waiter.handle), granted);
  }

  /** Frees the handle's keys, and returns the waiters that were granted as a result. */
  List<Waiter> release(LockedPaths handle) {
    LockRequest request = handle.request();
    KeyState[] freed = takeStates(handle);
    unlink(handle);
    locks -= freed.length;
    // Free all keys first, because a waiter may need several of them.
    for (int i = 0; i < freed.length; i++) {
      freed[i].free(request.isExclusive(i));
    }
    List<Waiter> granted = new ArrayList<>(0);
    wake(request, freed, granted);
    return granted;
  }

  private static KeyState[] takeStates(LockedPaths handle) {
    KeyState[] states = handle.states;
    handle.states = null;
    return states;
  }

  /** Grants the waiters that are unblocked after a request has left these keys, oldest first. */
  private void wake(LockRequest request, KeyState[] freed, List<Waiter> granted) {
    for (int i = 0; i < freed.length; i++) {
      if (freed[i].isIdle()) {
        states.remove(freed[i].key);
      } else {
        freed[i].addCandidates(request.isExclusive(i), time, candidates);
      }
    }
    if (candidates.size() > 1) {
      candidates.sort(Waiter.BY_ARRIVAL);
    }
    Waiter last = null;
    for (int i = 0; i < candidates.size(); i++) {
      Waiter waiter = candidates.get(i);
      // Several keys may have added the same waiter. After the sort, its copies are adjacent.
      if (waiter != last) {
        tryGrantWaiting(waiter, granted);
      }
      last = waiter;
    }
    candidates.clear();
  }

  private void tryGrantWaiting(Waiter waiter, List<Waiter> granted) {
    LockRequest request = waiter.request();
    KeyState[] wanted = waiter.handle.states;
    for (int i = 0; i < wanted.length; i++) {
      if (!wanted[i].admits(request.isExclusive(i), waiter.ticket, time)) {
        waiter.blockedOn = i;
        return;
      }
    }
    leaveQueues(waiter);
    for (int i = 0; i < wanted.length; i++) {
      wanted[i].hold(request.isExclusive(i));
    }
    link(waiter.handle);
    locks += wanted.length;
    granted.add(waiter);
  }

  private void leaveQueues(Waiter waiter) {
    LockRequest request = waiter.request();
    KeyState[] wanted = waiter.handle.states;
    for (int i = 0; i < wanted.length; i++) {
      wanted[i].remove(waiter, request.isExclusive(i));
    }
    waiters.remove(waiter);
    largeKeys -= largeKeys(request);
  }

  /** In order of arrival; not a copy. */
  Iterable<Waiter> waiters() {
    return waiters;
  }

  /** The oldest waiter. There must be one. */
  Waiter oldest() {
    return waiters.iterator().next();
  }

  int waiting() {
    return waiters.size();
  }

  /** Requests that are granted and not released. */
  int handles() {
    return handles;
  }

  /** Keys of those requests, each counted as often as it is held. */
  long locks() {
    return locks;
  }

  /** The number of keys that are held or waited for. */
  int keys() {
    return states.size();
  }

  /** Forgets everything. */
  void clear() {
    states.clear();
    waiters.clear();
    newest = null;
    handles = 0;
    locks = 0;
    largeKeys = 0;
  }
}
