/**
 * Offline tools that inspect a stopped master's storage directory, prepare a new one, and read a
 * path's history from a repository ({@link io.cadastre.journal.tools.PathHistory}). Open {@link
 * io.cadastre.journal.tools.JournalVerify} first.
 *
 * <p>Imports the rest of {@code journal}, but neither RocksDB nor Ratis; may be imported by the
 * commands. Invariants: every tool takes the storage lock, so none changes storage that a master is
 * using. Only {@link io.cadastre.journal.tools.StorageFormat} and {@link
 * io.cadastre.journal.tools.JournalRestore} change storage at all.
 */
package io.cadastre.journal.tools;
