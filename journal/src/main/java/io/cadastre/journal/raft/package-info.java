/**
 * The replicated log. Open {@link io.cadastre.journal.raft.Journal} first, the interface that reads
 * and writes use. {@link io.cadastre.journal.raft.RaftJournal} implements it with Ratis, and {@link
 * io.cadastre.journal.raft.JournalWriter} is the leader's group commit.
 *
 * <p>Only this package and its subpackage {@code storage} import Ratis. Its types do not leave
 * them, and payloads cross the boundary as bytes. Invariant: an entry is applied only in the term
 * in which it was planned.
 *
 * <p>These classes work around faults of Ratis 3.3.0, which their comments describe: {@code
 * AppendGuard}, {@code VoteGuard}, {@code PunctualElection}, {@code AppenderSignal}, {@code
 * CadastreLogAppender}, {@code VoterConnections}, {@code PeerProbes}, {@code StartingPeers}, {@code
 * VoteFile}, {@code StoredMembers}, {@code ReaderRemoval}, {@code Promotion} and {@code
 * UnreachableServices}. {@code Handover} handles a transfer that fails at its start, which would
 * block all writes and transfers. Ratis also ignores a follower for commits after restarting its
 * appender, so the fitness check {@code commits} starts a new term.
 *
 * <p>Ratis' shutdown after a long pause is off, because the lease protects reads. Its asynchronous
 * and unsafe flushes are off, because they acknowledge before the fsync. Entries are submitted
 * inside the process, because its client retries silently. Their size is checked first, because a
 * rejection leaks a permit and an oversized entry deposes the leader.
 *
 * <p>Review these classes for a new Ratis too, because they depend on its internals: {@code
 * AcknowledgingLeaderState} and {@code LeaseClock} (appenders), {@code PeerStates} and {@code
 * GuardedNetwork} (extra fields), {@code PeerAddresses} (its cache of addresses), {@code Handover}
 * (an error's text), {@code SegmentScan}, {@code LogEnd} and {@code TornTail} (segments), {@code
 * PurgeLimit}, {@code OneEntryLog} and {@code StoreSwap}.
 */
package io.cadastre.journal.raft;
