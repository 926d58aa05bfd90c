/**
 * Looking at the storage directory of a stopped master, preparing a new one, and reading the
 * history of a path from a repository ({@link io.cadastre.journal.tools.PathHistory}). Open {@link
 * io.cadastre.journal.tools.JournalVerify} first. Imports the rest of `journal`, but neither
 * RocksDB nor Ratis; may be imported by the commands. Invariant: nothing here changes a storage
 * that a master uses (every tool takes the storage lock), and nothing but {@link
 * io.cadastre.journal.tools.StorageFormat} and {@link io.cadastre.journal.tools.JournalRestore}
 * changes one at all.
 */
package io.cadastre.journal.tools;
