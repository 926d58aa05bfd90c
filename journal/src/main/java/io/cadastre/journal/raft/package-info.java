/**
 * The replicated log. Open {@link io.cadastre.journal.raft.Journal} first, the interface that reads
 * and writes use. {@link io.cadastre.journal.raft.RaftJournal} implements it with Ratis, and {@link
 * io.cadastre.journal.raft.JournalWriter} is the leader's group commit.
 *
 * <p>Only this package and its subpackage {@code storage} import Ratis. Its types do not leave
 * them, and payloads cross the boundary as bytes. Invariant: an entry is applied only in the term
 * in which it was planned.
 */
package io.cadastre.journal.raft;
