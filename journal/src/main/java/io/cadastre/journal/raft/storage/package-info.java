/**
 * Checks a storage directory before Raft starts on it: which master owns it ({@link
 * io.cadastre.journal.raft.storage.NodeIdentity}), that no other process uses it, and that its log
 * and inode store match. Open {@link io.cadastre.journal.raft.storage.LogCheck} first.
 *
 * <p>Imported by {@code journal.raft} and by the offline tools; imports nothing from {@code
 * journal.raft} itself. Invariant: any damage other than a torn final write is refused, and nothing
 * is changed in that case.
 */
package io.cadastre.journal.raft.storage;
