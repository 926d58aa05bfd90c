/**
 * The Java client. Users start with {@link io.cadastre.client.MetadataClient}. Contributors then
 * open {@code CallEngine}, which shows how a call is sent, retried and completed.
 *
 * <p>Imports {@code core.api}, {@code core.error}, {@code core.inode}, {@code core.tls}, {@code
 * core.token}, {@code core.config}, {@code core.net} and gRPC. Imported by {@code cli}, {@code
 * bench} and tests, never by {@code server} or {@code journal}.
 *
 * <p>Invariant: a client's state changes only on its single I/O thread. Other threads only add
 * calls to its queue and wait for futures.
 */
package io.cadastre.client;
