/**
 * Creates threads; start with {@link io.cadastre.core.thread.Threads}. {@link
 * io.cadastre.core.thread.ThreadShare} lets many components use one pool. Imports only the JDK and
 * SLF4J, and every module may import it.
 *
 * <p>Invariant: an exception that ends a thread or a scheduled task is logged. Nothing in this
 * package exits the JVM; only the handler that a master passes in can do that.
 */
package io.cadastre.core.thread;
