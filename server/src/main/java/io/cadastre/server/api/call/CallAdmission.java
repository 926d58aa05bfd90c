package io.cadastre.server.api.call;

import io.cadastre.core.api.ErrorInfos;
import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.CallResponse;
import io.cadastre.core.api.proto.ErrorInfo;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.server.namespace.CallSpec;
import io.cadastre.server.namespace.CallSpecs;
import io.cadastre.server.state.admission.Admission;
import io.cadastre.server.state.admission.Permit;
import io.cadastre.server.state.admission.User;
import io.cadastre.server.transaction.access.Caller;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Decides whose share a call counts against, and admits it. That is the share of the user on whose
 * behalf the call runs: the authenticated user, the user whom an impersonator or another master
 * names, or without authentication the name in the request. Thread-safe; never blocks.
 */
public final class CallAdmission {
  private final Admission admission;
  private final CallerResolver callers;
  private final AuditLog audit;
  private final long defaultTimeoutMillis;

  public CallAdmission(
      Admission admission, CallerResolver callers, AuditLog audit, long defaultTimeoutMillis) {
    this.audit = audit;
    this.admission = admission;
    this.callers = callers;
    this.defaultTimeoutMillis = defaultTimeoutMillis;
  }

  /** Never fails: a request cannot use up the share of a user whom it may not act as. */
  User user(io.cadastre.core.api.proto.Caller requested, Principal principal) {
    return user(requested, principal, false);
  }

  User user(CallRequest call, Principal principal) {
    return user(call.getCaller(), principal, isAdministrative(call));
  }

  private User user(
      io.cadastre.core.api.proto.Caller requested, Principal principal, boolean administrative) {
    try {
      Caller caller = callers.resolve(requested, principal);
      return administrative && callers.isOperator(caller) ? User.ADMINISTRATION : caller.share();
    } catch (MetadataException e) {
      return User.UNIDENTIFIED;
    }
  }

  private static boolean isAdministrative(CallRequest call) {
    return CallSpecs.of(call).has(CallSpec.Trait.ADMINISTRATIVE);
  }

  /** Groups the calls of a frame by user. Each user's calls stay in their order. */
  public Map<User, List<CallRequest>> byUser(
      List<CallRequest> calls, io.cadastre.core.api.proto.Caller frameCaller, Principal principal) {
    if (isUniform(calls)) {
      return calls.isEmpty() ? Map.of() : Map.of(user(frameCaller, principal), calls);
    }
    Map<User, List<CallRequest>> groups = new LinkedHashMap<>();
    for (CallRequest call : calls) {
      User user =
          user(
              call.hasCaller() ? call.getCaller() : frameCaller, principal, isAdministrative(call));
      groups.computeIfAbsent(user, unused -> new ArrayList<>()).add(call);
    }
    return groups;
  }

  private static boolean isUniform(List<CallRequest> calls) {
    for (CallRequest call : calls) {
      if (call.hasCaller() || isAdministrative(call)) {
        return false;
      }
    }
    return true;
  }

  /**
   * Requests one slot for each of a user's calls. The shortest of their timeouts limits the wait.
   */
  public Permit request(User user, List<CallRequest> calls, Admission.Listener listener) {
    long timeout = Long.MAX_VALUE;
    for (CallRequest call : calls) {
      timeout = Math.min(timeout, timeoutNanos(call.getTimeoutMillis()));
    }
    return admission.request(user, calls.size(), timeout, listener);
  }

  Permit request(User user, int timeoutMillis, Admission.Listener listener) {
    return admission.request(user, 1, timeoutNanos(timeoutMillis), listener);
  }

  /**
   * @param timeoutMillis unsigned; 0 for the default
   */
  long timeoutNanos(int timeoutMillis) {
    return TimeUnit.MILLISECONDS.toNanos(
        timeoutMillis == 0 ? defaultTimeoutMillis : Integer.toUnsignedLong(timeoutMillis));
  }

  /** Refuses the calls that have waited too long. Must be called periodically. */
  public void sweep() {
    admission.sweep();
  }

  /** Counts a request that was refused before it started, and therefore has no audit line. */
  public void countRefusal(
      io.cadastre.core.api.proto.Caller requested,
      Principal principal,
      String operation,
      String path,
      ErrorCode code) {
    Caller caller;
    try {
      caller = callers.resolve(requested, principal);
    } catch (MetadataException e) {
      caller = AuditLog.somebody(principal);
    }
    audit.count(caller, operation, path, code.name(), 0);
  }

  /** Counts a call that was not admitted, and returns its response. */
  CallResponse refuse(CallRequest call, Principal principal, MetadataException reason) {
    return refuse(List.of(call), call.getCaller(), principal, reason).get(0);
  }

  /** Counts calls that were not admitted, and returns their responses. */
  public List<CallResponse> refuse(
      List<CallRequest> calls,
      io.cadastre.core.api.proto.Caller frameCaller,
      Principal principal,
      MetadataException reason) {
    for (CallRequest call : calls) {
      CallSpec spec = CallSpecs.of(call);
      countRefusal(
          call.hasCaller() ? call.getCaller() : frameCaller,
          principal,
          spec.name(),
          spec.subject(call),
          reason.code());
    }
    ErrorInfo error = ErrorInfos.toProto(reason);
    return calls.stream()
        .map(call -> CallResponse.newBuilder().setCallId(call.getCallId()).setError(error).build())
        .toList();
  }
}
