/**
 * The S3 gateway: a stateless proxy that serves listings from the cluster, and forwards object
 * calls to the store. Start with {@code Router}, which authenticates a request and passes it to
 * {@code Listings}, {@code ObjectReads}, {@code ObjectWrites} or {@code BucketCalls}.
 *
 * <p>All work for a request runs on the event loop of its connection, and never blocks. A future
 * from another thread returns to that loop through {@code Exchange.onLoop}.
 *
 * <p>Imports {@code core}, {@code daemon} and {@code client}; no other module imports it.
 * Invariant: the store gets the last byte of a write only after the whole body is verified and the
 * cluster has granted a write lease.
 */
package io.cadastre.gateway;
