/**
 * The {@link io.cadastre.daemon.net.Listener} for the HTTP ports of the master and the gateway. It
 * knows nothing of requests: the master buffers small ones, and the gateway streams large ones.
 *
 * <p>Invariant: a port never has more open connections than its limit.
 */
package io.cadastre.daemon.net;
