/**
 * The buffers of a running sync, whose bounds do not depend on the number of files. {@link
 * io.cadastre.server.sync.buffer.SpillQueue} holds the directories and deletes that wait, {@link
 * io.cadastre.server.sync.buffer.EntriesInFlight} the journal entries that wait to be applied, and
 * {@link io.cadastre.server.sync.buffer.UnsettledDirectories} the directories that must not be
 * marked as compared. Used by {@code server.sync}.
 */
package io.cadastre.server.sync.buffer;
