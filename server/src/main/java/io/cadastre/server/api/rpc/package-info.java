/**
 * The gRPC port. Open {@link io.cadastre.server.api.rpc.RpcServer} first. {@link
 * io.cadastre.server.api.rpc.MetadataGrpcService} and {@link
 * io.cadastre.server.api.rpc.AdminGrpcService} are the main services, and {@code PipelineStream}
 * carries many calls on one stream.
 *
 * <p>This package and {@code server.api.http} sit side by side above {@code server.api.call}, and
 * neither imports the other. Only {@code server.bootstrap} imports it. Invariant: nothing that can
 * block runs on the event loop, and every call leaves one audit line.
 */
package io.cadastre.server.api.rpc;
