/**
 * A call, whatever wire it came by: where it comes in ({@link io.cadastre.server.call.Calls}, open
 * it first), who calls ({@link io.cadastre.server.call.CallerResolver}), whose share it counts
 * against ({@link io.cadastre.server.call.CallAdmission}), what answers it ({@link
 * io.cadastre.server.call.CallHandler}), and the line that it leaves ({@link
 * io.cadastre.server.call.AuditLog}). Imports `server.namespace` and `core.api`, no gRPC service;
 * used by `server.rpc` and `server.http`. Invariant: every call leaves one audit line.
 */
package io.cadastre.server.call;
