/**
 * Backups of a running cluster. Open {@link io.cadastre.server.cluster.backup.MemberBackup} first:
 * it saves the state of this master. On the leader, {@link
 * io.cadastre.server.cluster.backup.BackupScheduler} decides when a backup is due and which member
 * makes it. {@link io.cadastre.server.cluster.backup.LogArchiver} archives the log for
 * point-in-time restore.
 *
 * <p>Used by {@code server.api.rpc} and {@code server.bootstrap}. Invariant: writes never wait for
 * a backup.
 */
package io.cadastre.server.cluster.backup;
