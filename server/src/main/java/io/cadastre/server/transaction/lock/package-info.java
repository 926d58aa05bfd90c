/**
 * Path locks, which an operation holds from planning until its journal entry is applied. Open
 * {@link io.cadastre.server.transaction.lock.LockTable} first: each leadership term has one. A
 * {@link io.cadastre.server.transaction.lock.LockRequest} is a set of keys, each with a mode.
 * Granted locks are a {@link io.cadastre.server.transaction.lock.LockedPaths}, which belongs to the
 * holder of the handle and not to a thread.
 *
 * <p>A lock is on a path, not on an inode, because files are found only by path. An operation holds
 * all ancestors of its path shared, including the root, so an exclusive lock on a directory
 * excludes every operation below it.
 *
 * <p>A request is granted as a whole or not at all, and a waiter holds nothing, so there is no
 * deadlock whatever the order of the keys. No call occupies a thread while it waits for a lock.
 *
 * <p>Imports only {@code core}; {@code server.transaction}, {@code server.namespace} and {@code
 * server.sync} may import it. Invariant: a key has either no holder, any number of shared holders,
 * or exactly one exclusive holder.
 */
package io.cadastre.server.transaction.lock;
