/**
 * The sources of runs other than the verdict on a read: loads, invalidations, samples, ancestors
 * and read-ahead. Each submits a {@code SyncRequest}, and none runs it itself.
 */
package io.cadastre.server.sync.trigger;
