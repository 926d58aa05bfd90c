/**
 * Keeps two histories of one cluster from serving at the same time after a recovery. Open {@link
 * io.cadastre.server.cluster.quorum.epoch.EpochWatch} first: it finds masters of other epochs, and
 * halts this master if it is the old one. {@code server.api.call.EpochCheck} refuses callers that
 * have seen a later epoch. Used by {@code server.api.rpc} and {@code server.bootstrap}.
 *
 * <p>Invariant: only the response of a known master, on a connection that this master has opened,
 * halts it. A caller's claim refuses that caller's request, and nothing else.
 */
package io.cadastre.server.cluster.quorum.epoch;
