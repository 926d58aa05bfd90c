/**
 * State hashes and checkpoints. A {@link io.cadastre.journal.snapshot.StateHash} covers every row
 * at one state index, and shows whether two replicas are equal. A checkpoint is a copy of the inode
 * store that one member sends to another.
 *
 * <p>Imports {@code journal.apply}, {@code journal.record} and {@code journal.store}. May be
 * imported by {@code journal.raft}, {@code journal.backup}, {@code journal.tools} and the server.
 * Invariant: the hash depends only on the rows, never on their layout on disk.
 */
package io.cadastre.journal.snapshot;
