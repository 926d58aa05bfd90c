/**
 * One class for each mutation of the namespace. Each resolves its paths, checks them, and returns
 * its records. Imports {@code server.transaction}, {@code server.transaction.lock}, {@code core},
 * {@code journal.record} and the types of {@code ufs.spi}; used only by {@code server.namespace}.
 * Invariant: an operation changes nothing; its whole effect is the plan that it returns.
 */
package io.cadastre.server.namespace.operation;
