/**
 * Handles a call independently of its protocol. Open {@link io.cadastre.server.api.call.Calls}
 * first, which is the entry point. {@link io.cadastre.server.api.call.CallerResolver} identifies
 * the caller, {@link io.cadastre.server.api.call.CallAdmission} charges the call to a user's share,
 * {@link io.cadastre.server.api.call.CallHandler} runs it, and {@link
 * io.cadastre.server.api.call.AuditLog} records it.
 *
 * <p>Imports {@code server.namespace} and {@code core.api}, but no gRPC service; used by {@code
 * server.api.rpc} and {@code server.api.http}. Invariant: every call writes one audit line.
 */
package io.cadastre.server.api.call;
