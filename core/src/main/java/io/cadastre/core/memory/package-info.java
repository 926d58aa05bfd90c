/**
 * Divides a process's heap and direct memory among the structures that grow with use; start with
 * {@link io.cadastre.core.memory.MemoryBound}. Imports only the JDK, and every module may import
 * it.
 *
 * <p>Invariant: the shares of a master's heap add up to its budget, so a new bound takes its share
 * from the others.
 */
package io.cadastre.core.memory;
