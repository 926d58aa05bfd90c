/**
 * Starts runs, shares them between callers, and holds what they remember during a term. Open {@code
 * SyncQueue} first; nothing else starts a run.
 */
package io.cadastre.server.sync.queue;
