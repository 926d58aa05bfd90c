/**
 * Each mount's balance: the requests that its reads have saved the store, against those that the
 * masters have sent to it, and what its comparisons have found. docs/concepts/sync.md explains the
 * figures.
 *
 * <p>Start with {@link io.cadastre.server.namespace.balance.ServedReads}, which estimates the saved
 * requests. Each master keeps its own {@link io.cadastre.server.namespace.balance.LocalCounts} in
 * memory, and {@link io.cadastre.server.namespace.balance.ClusterCounts} adds those of all members
 * on request. Nothing here is journaled, and no decision of the product depends on it.
 *
 * <p>A bare client is assumed to send one request for a status or a gateway's page, and one for
 * each page of a listing: 1,000 entries, or 5,000 in Azure. A recursive listing or a count also
 * takes one for each directory, unless the store is a bucket or a flat Azure container. In a
 * bucket, a mkdir or a delete takes one request, a file's rename three, and a directory's rename
 * two for each file plus a recursive delete. A status that a client needs only to carry out another
 * call saves nothing.
 */
package io.cadastre.server.namespace.balance;
