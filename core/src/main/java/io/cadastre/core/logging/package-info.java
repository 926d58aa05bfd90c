/**
 * Keeps the threads of a master or gateway from waiting for a log. Start with {@link
 * io.cadastre.core.logging.Logs}; each destination has a {@link io.cadastre.core.logging.LogQueue}.
 * Only these two programs may import this package, because it needs Log4j's core, which clients do
 * not have.
 *
 * <p>Invariant: only the thread of a queue writes to its destination, and every wait for that
 * thread has a timeout.
 */
package io.cadastre.core.logging;
