/**
 * Keeps the threads of a master or gateway from waiting for a log. Start with {@link
 * io.cadastre.daemon.logging.Logs}; each destination has a {@link
 * io.cadastre.daemon.logging.LogQueue}.
 *
 * <p>Invariant: only the thread of a queue writes to its destination, and every wait for that
 * thread has a timeout.
 */
package io.cadastre.daemon.logging;
