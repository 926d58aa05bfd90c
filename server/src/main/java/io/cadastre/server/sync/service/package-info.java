/**
 * The entry points of sync: what a read or a change waits for. Open {@code AccessSync} first.
 * {@code SyncService} wires the packages below, and is how the rest of the server reaches them.
 */
package io.cadastre.server.sync.service;
