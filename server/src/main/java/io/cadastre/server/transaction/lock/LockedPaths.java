package io.cadastre.server.transaction.lock;

/**
 * A handle to granted locks. They belong to the holder of the handle, and not to a thread: an
 * operation passes the handle to its journal entry, which closes it when it is applied. Closing it
 * twice, or after the term's table was closed, has no effect.
 */
public final class LockedPaths implements AutoCloseable {
  private final LockTable table;
  private final LockRequest request;

  /** One state per key of the request; set when granted, null once released. Guarded by table. */
  KeyState[] states;

  /** Set once, before the handle is given out. */
  long waitedNanos;

  /** The owner that the request named, or null. */
  final Object owner;

  /** Neighbors in the list of granted requests. Guarded by table. */
  LockedPaths previous;

  LockedPaths next;

  LockedPaths(LockTable table, LockRequest request, Object owner) {
    this.owner = owner;
    this.table = table;
    this.request = request;
  }

  /** What is held. */
  public LockRequest request() {
    return request;
  }

  /** Whether they were requested with an owner. */
  public boolean hasOwner() {
    return owner != null;
  }

  /** The leadership term in which these locks are valid. */
  public long term() {
    return table.term();
  }

  /** How long it took to get them, in nanoseconds; 0 if they were free. */
  public long waitedNanos() {
    return waitedNanos;
  }

  /** Whether these locks are still valid: they are not released, and their table is not closed. */
  public boolean isHeld() {
    return table.isHeld(this);
  }

  /** Releases all keys together, and wakes the requests that wait for them. Never blocks. */
  @Override
  public void close() {
    table.release(this);
  }

  @Override
  public String toString() {
    return "LockedPaths" + request;
  }
}
