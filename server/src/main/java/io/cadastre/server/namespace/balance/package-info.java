/**
 * Each mount's balance: the requests that its reads have saved the store, against those that the
 * masters have sent to it, and what its comparisons have found. docs/concepts/balance.md describes
 * the method.
 *
 * <p>Start with {@link io.cadastre.server.namespace.balance.ServedReads}, which estimates the saved
 * requests. Each master keeps its own {@link io.cadastre.server.namespace.balance.LocalCounts} in
 * memory, and {@link io.cadastre.server.namespace.balance.ClusterCounts} adds those of all members
 * on request. Nothing here is journaled, and no decision of the product depends on it.
 */
package io.cadastre.server.namespace.balance;
