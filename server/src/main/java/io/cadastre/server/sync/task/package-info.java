/**
 * Background syncs. Open {@link io.cadastre.server.sync.task.SyncTasks} first: it runs the
 * background loads on the current leader. {@link io.cadastre.server.sync.task.SyncSchedules} starts
 * scheduled runs, and {@link io.cadastre.server.sync.task.SyncOverview} reports on both.
 *
 * <p>Imports {@code server.sync}; used by {@code server.namespace} and {@code server.bootstrap}.
 * Invariant: a task's progress is in its journaled row, so that a later leader can resume it.
 */
package io.cadastre.server.sync.task;
