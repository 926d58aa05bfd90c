/**
 * The ways into a master, and what they share. Only the wiring imports this package.
 *
 * <p>{@code rpc} has the gRPC services, {@code http} the HTTP port, and {@code checkpoint} the
 * transfer of snapshots. The three do not import each other. A call of the first two runs through
 * {@code call}, which authenticates, admits and audits it. {@code activity}, {@code top} and {@code
 * diagnostics} show what a master is doing.
 */
package io.cadastre.server.api;
