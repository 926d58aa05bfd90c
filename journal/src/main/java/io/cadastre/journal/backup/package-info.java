/**
 * Backups, which hold every row of the inode store in files that can be verified independently.
 * Open {@link io.cadastre.journal.backup.Repository} first, then {@link
 * io.cadastre.journal.backup.Manifest}. {@link io.cadastre.journal.backup.BackupWriter} creates a
 * backup.
 *
 * <p>Imports {@code journal.snapshot}, {@code journal.record} and {@code journal.store}, but no
 * mounted store's code: all I/O goes through {@link io.cadastre.core.repository.RepositoryFiles}.
 * May be imported by {@code journal.tools} and the server. Invariants: a backup that has its
 * manifest is complete, and damaged data is never skipped.
 */
package io.cadastre.journal.backup;
