package io.cadastre.server.api.call;

import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.CallResponse;
import io.cadastre.core.api.proto.ListRequest;
import io.cadastre.core.error.MetadataException;
import io.cadastre.server.namespace.NamespaceService;
import io.cadastre.server.namespace.listing.Listing;
import io.cadastre.server.state.admission.Admission;
import io.cadastre.server.state.admission.Permit;
import io.cadastre.server.state.admission.User;
import io.cadastre.server.transaction.MetadataExceptions;
import io.cadastre.server.transaction.access.Caller;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Where calls come in, whatever wire they came by: all wires share its limits, its audit log and
 * its metrics. Thread-safe.
 */
public final class Calls {
  private final NamespaceService namespace;
  private final Authenticator authenticator;
  private final CallerResolver callers;
  private final CallHandler handler;
  private final CallAdmission admission;
  private final Executor planner;
  private final Executor scans;
  private final AuditLog audit;
  private final Settings settings;

  /**
   * @param defaultTimeoutMillis for calls that do not say
   */
  public record Settings(String node, String clusterId, long defaultTimeoutMillis) {}

  /**
   * @param planner runs calls; bounded
   * @param scans runs listings; bounded
   */
  public Calls(
      NamespaceService namespace,
      Authenticator authenticator,
      CallerResolver callers,
      CallHandler handler,
      Admission admission,
      Executor planner,
      Executor scans,
      AuditLog audit,
      Settings settings) {
    this.namespace = namespace;
    this.authenticator = authenticator;
    this.callers = callers;
    this.handler = handler;
    this.admission = new CallAdmission(admission, callers, audit, settings.defaultTimeoutMillis());
    admission.pauseWhile(audit::isBehind, "its audit log is behind");
    audit.onProgress(admission::admitQueued);
    this.scans = scans;
    this.planner = planner;
    this.audit = audit;
    this.settings = settings;
  }

  /** For a wire that takes in many calls at a time. */
  public CallHandler handler() {
    return handler;
  }

  public CallAdmission admission() {
    return admission;
  }

  public AuditLog audit() {
    return audit;
  }

  /** Who finds out who is at the other end. */
  public Authenticator authenticator() {
    return authenticator;
  }

  /** How long a call may take that does not say. */
  public long defaultTimeoutMillis() {
    return settings.defaultTimeoutMillis();
  }

  /** Which master this is. */
  public String node() {
    return settings.node();
  }

  /**
   * Runs one call as soon as its user's share allows, or answers BUSY. Never blocks.
   *
   * @param answer called once, on any thread, unless the call is cancelled while it is queued
   * @return only for {@link Permit#cancel}; the call releases it by itself
   */
  public Permit call(CallRequest request, Principal principal, Consumer<CallResponse> answer) {
    long arrival = System.nanoTime();
    return admit(
        admission.user(request, principal),
        request.getTimeoutMillis(),
        new Start(
            planner,
            permit -> run(request, principal, arrival, permit, answer),
            busy -> answer.accept(admission.refuse(request, principal, busy))));
  }

  /** For a network thread that receives many single calls. */
  public CallBatch newBatch() {
    return new CallBatch(this, planner);
  }

  /** Runs an admitted call, on a planner thread. */
  void run(
      CallRequest request,
      Principal principal,
      long arrivalNanos,
      Permit permit,
      Consumer<CallResponse> answer) {
    handler.handle(
        request,
        request.getCaller(),
        "",
        principal,
        arrivalNanos,
        response -> {
          permit.close();
          answer.accept(withNode(response));
        });
  }

  /** Hands admitted work to a pool, in its user's name. */
  private record Start(Executor pool, Consumer<Permit> work, Consumer<MetadataException> refusal)
      implements Admission.Listener {
    @Override
    public void admitted(Permit permit) {
      try {
        permit.user().on(pool).execute(() -> work.accept(permit));
      } catch (RejectedExecutionException e) {
        permit.close();
        refused(MetadataExceptions.unwrap(e));
      }
    }

    @Override
    public void refused(MetadataException busy) {
      refusal.accept(busy);
    }
  }

  /**
   * Counts other work than {@link #call} and {@link #list} as one call in progress, until the
   * permit is closed. Never blocks.
   *
   * @param timeoutMillis 0 for the default
   */
  public Permit admit(User user, int timeoutMillis, Admission.Listener listener) {
    return admission.request(user, timeoutMillis, listener);
  }

  /**
   * Starts work once it is admitted, and counts it as one call in progress until it completes.
   *
   * @param work must not block; it is started on any thread
   * @return fails with BUSY if the user's share has no room in time
   */
  public <T> CompletableFuture<T> admitted(
      User user, int timeoutMillis, Supplier<CompletableFuture<T>> work) {
    CompletableFuture<Permit> slot = new CompletableFuture<>();
    admit(
        user, timeoutMillis, new Start(Runnable::run, slot::complete, slot::completeExceptionally));
    return slot.thenCompose(unused -> work.get())
        .whenComplete((result, failure) -> slot.thenAccept(Permit::close));
  }

  /** Whose share a request counts against. Never fails. */
  public User user(io.cadastre.core.api.proto.Caller requested, Principal principal) {
    return admission.user(requested, principal);
  }

  /** Runs a caller's tasks that read many rows, in turn with those of other users. */
  public Executor scans(Caller caller) {
    return caller.share().on(scans);
  }

  /**
   * The request as it is forwarded to another master, with its authenticated caller.
   *
   * @throws MetadataException UNAUTHENTICATED or PERMISSION_DENIED
   */
  public CallRequest forwarded(CallRequest request, Principal principal) {
    Caller caller = callers.resolve(request.getCaller(), principal);
    return request.toBuilder().setCaller(caller.forwarded()).build();
  }

  /** Identifies callers. */
  public CallerResolver callers() {
    return callers;
  }

  private CallResponse withNode(CallResponse response) {
    CallResponse.Builder builder = response.toBuilder();
    builder.getServedBuilder().setNode(settings.node());
    return builder.build();
  }

  /**
   * Opens a listing; close it. Until it is open, it counts as a call in progress. Never blocks.
   *
   * @param caller as {@link #caller} has found
   * @return fails with BUSY if the user's share of calls or views has no room in time
   */
  public CompletableFuture<Listing> list(ListRequest request, Caller caller) {
    long arrival = System.nanoTime();
    CompletableFuture<Listing> opened = new CompletableFuture<>();
    admit(
        caller.share(),
        request.getTimeoutMillis(),
        new Start(
            scans,
            permit ->
                open(request, caller, arrival)
                    .whenComplete((listing, failure) -> {
                      permit.close();
                      if (failure != null) {
                        opened.completeExceptionally(failure);
                      } else if (!opened.complete(listing)) {
                        listing.close();
                      }
                    }),
            opened::completeExceptionally));
    return opened;
  }

  private CompletableFuture<Listing> open(ListRequest request, Caller caller, long arrivalNanos) {
    long deadline = arrivalNanos + admission.timeoutNanos(request.getTimeoutMillis());
    try {
      return namespace.list(request, caller, arrivalNanos, deadline);
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /**
   * Who calls, of what is no {@link CallRequest}; what is refused here has its audit line.
   *
   * @throws MetadataException EPOCH_CHANGED or UNAUTHENTICATED
   */
  public Caller caller(
      String wantedCluster,
      io.cadastre.core.api.proto.Caller requested,
      Principal principal,
      String what,
      String path) {
    try {
      CallHandler.checkCluster(wantedCluster, settings.clusterId());
      return callers.resolve(requested, principal);
    } catch (MetadataException e) {
      audit.write(AuditLog.somebody(principal), what, path, e.code().name(), 0);
      throw e;
    }
  }

  /**
   * Whether something may be asked at all.
   *
   * @throws MetadataException UNAUTHENTICATED or PERMISSION_DENIED
   */
  public void check(Right right, Principal principal) {
    callers.check(right, principal);
  }
}
