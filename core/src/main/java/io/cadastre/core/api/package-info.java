/**
 * Support for the generated messages and stubs of {@code cadastre.api}, which are in {@code
 * core.api.proto}: mainly how an error is transmitted. Open {@link
 * io.cadastre.core.api.StatusMapper} first, which has the only mapping table.
 *
 * <p>Imports protobuf, gRPC and {@code core.error}; imported by {@code client} and {@code
 * server.api.rpc}.
 *
 * <p>Invariant: a {@link io.cadastre.core.error.MetadataException} keeps its code, message and
 * context over the wire, whether it is sent as a message or as a gRPC status.
 */
package io.cadastre.core.api;
