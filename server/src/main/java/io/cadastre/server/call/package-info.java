/**
 * Handles a call independently of its protocol. Open {@link io.cadastre.server.call.Calls} first,
 * which is the entry point. {@link io.cadastre.server.call.CallerResolver} identifies the caller,
 * {@link io.cadastre.server.call.CallAdmission} charges the call to a user's share, {@link
 * io.cadastre.server.call.CallHandler} runs it, and {@link io.cadastre.server.call.AuditLog}
 * records it.
 *
 * <p>Imports {@code server.namespace} and {@code core.api}, but no gRPC service; used by {@code
 * server.rpc} and {@code server.http}. Invariant: every call writes one audit line.
 */
package io.cadastre.server.call;
