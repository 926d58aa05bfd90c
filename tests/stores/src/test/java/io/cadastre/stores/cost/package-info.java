/**
 * Counts the requests that reads send to a bucket, and compares them with those of a client that
 * uses the bucket directly. Start with {@link io.cadastre.stores.cost.ReadCostTest}.
 *
 * <p>The tests use only the product's clients, and count in the bucket. Cluster time stands still
 * unless a test advances it, so the speed of the machine never decides what is due.
 */
package io.cadastre.stores.cost;
