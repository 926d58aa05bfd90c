package io.cadastre.server.api.top;

import io.cadastre.core.api.CancelTarget;
import io.cadastre.core.api.TopQuery;
import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.CancelCallRequest;
import io.cadastre.core.api.proto.CancelCallResult;
import io.cadastre.core.api.proto.ListTasks;
import io.cadastre.core.api.proto.RunningWork;
import io.cadastre.core.api.proto.TaskList;
import io.cadastre.core.api.proto.TopMaster;
import io.cadastre.core.api.proto.TopReport;
import io.cadastre.core.api.proto.TopRequest;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.server.api.call.AuditLog;
import io.cadastre.server.api.call.CallerResolver;
import io.cadastre.server.api.call.Principal;
import io.cadastre.server.namespace.NamespaceService;
import io.cadastre.server.state.admission.User;
import io.cadastre.server.transaction.MetadataExceptions;
import io.cadastre.server.transaction.access.Caller;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Serves `top` and the cancellation of calls for the whole cluster, from any master. Thread-safe.
 * No method blocks, and each reports its errors through the future that it returns.
 */
public final class ClusterTop {
  private static final String CANCEL = "cancel_call";
  private static final long TASKS_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final String node;
  private final AuditLog audit;
  private final NamespaceService namespace;
  private final CallerResolver callers;
  private final TopPeers peers;
  private final Executor pool;

  /**
   * @param pool shared fairly, so that a report also gets its turn during an overload
   */
  public ClusterTop(
      String node,
      AuditLog audit,
      NamespaceService namespace,
      CallerResolver callers,
      TopPeers peers,
      Executor pool) {
    this.node = node;
    this.audit = audit;
    this.namespace = namespace;
    this.callers = callers;
    this.peers = peers;
    this.pool = pool;
  }

  /** The protocol must have checked that the caller is an operator. */
  public CompletableFuture<TopReport> report(TopRequest request) {
    return run(User.ADMINISTRATION, () -> collect(request));
  }

  /** Builds another report of this master, off the network thread. */
  public <T> CompletableFuture<T> onPool(Supplier<T> report) {
    return run(User.ADMINISTRATION, () -> CompletableFuture.completedFuture(report.get()));
  }

  private <T> CompletableFuture<T> run(User user, Supplier<CompletableFuture<T>> work) {
    return CompletableFuture.completedFuture(work).thenComposeAsync(Supplier::get, user.on(pool));
  }

  private CompletableFuture<TopReport> collect(TopRequest request) {
    int depth =
        request.hasDepth()
            ? TopQuery.depth(Integer.toUnsignedLong(request.getDepth()), "depth")
            : TopQuery.DEFAULT_DEPTH;
    int limit =
        request.getLimit() == 0
            ? TopQuery.DEFAULT_LIMIT
            : TopQuery.limit(Integer.toUnsignedLong(request.getLimit()), "limit");
    if (!request.getMemberOf().isEmpty()) {
      checkAddressee(request.getMemberOf(), request.getMaster());
      return ownPart(depth);
    }
    List<String> names =
        request.getMaster().isEmpty() ? members() : List.of(member(request.getMaster(), "master"));
    List<CompletableFuture<TopReport>> parts =
        names.stream().map(name -> name.equals(node) ? ownPart(depth) : ask(name, depth)).toList();
    return CompletableFuture.allOf(parts.toArray(CompletableFuture[]::new))
        .thenApplyAsync(
            unused ->
                TopMerge.of(
                    parts.stream().map(CompletableFuture::join).toList(),
                    request.getOrder(),
                    limit),
            User.ADMINISTRATION.on(pool));
  }

  private List<String> members() {
    return Stream.concat(peers.names().stream(), Stream.of(node)).distinct().sorted().toList();
  }

  private String member(String name, String field) {
    if (!members().contains(name)) {
      throw MetadataException.invalid(
          field,
          "there is no master '" + name + "'; the masters are " + String.join(", ", members()));
    }
    return name;
  }

  /** Another master may have taken over a member's address. */
  private void checkAddressee(String groupId, String name) {
    if (!groupId.equals(peers.groupId()) || !name.equals(node)) {
      throw new MetadataException(
          ErrorCode.UNAVAILABLE, "a different master listens at the address of " + name);
    }
  }

  private CompletableFuture<TopReport> ownPart(int depth) {
    TopReport.Builder part = audit.activity().report(depth);
    CallRequest tasks =
        CallRequest.newBuilder().setListTasks(ListTasks.newBuilder().setEndedMax(1)).build();
    long now = System.nanoTime();
    return namespace
        .call(tasks, Caller.system(node), now, now + TASKS_TIMEOUT_NANOS)
        .handle((response, failure) ->
            failure == null
                ? withTasks(part, response.getTasks())
                : withoutTasks(part, MetadataExceptions.unwrap(failure)));
  }

  private TopReport withTasks(TopReport.Builder part, TaskList tasks) {
    List<RunningWork> running = LeaderTasks.running(tasks, node, System.currentTimeMillis());
    return part.addAllRunning(running)
        .setRunningTotal(part.getRunningTotal() + running.size())
        .build();
  }

  private static TopReport withoutTasks(TopReport.Builder part, MetadataException error) {
    if (error.code() != ErrorCode.NOT_LEADER && part.getMasters(0).getProblem().isEmpty()) {
      part.getMastersBuilder(0).setProblem("cannot list its tasks: " + error.getMessage());
    }
    return part.build();
  }

  private CompletableFuture<TopReport> ask(String name, int depth) {
    TopRequest request =
        TopRequest.newBuilder()
            .setDepth(depth)
            .setMaster(name)
            .setMemberOf(peers.groupId())
            .build();
    return peers
        .top(name, request)
        .exceptionally(failure ->
            TopReport.newBuilder()
                .addMasters(
                    TopMaster.newBuilder()
                        .setNode(name)
                        .setProblem(problem(MetadataExceptions.unwrap(failure))))
                .build());
  }

  private static String problem(MetadataException error) {
    return error.code() == ErrorCode.DEADLINE_EXCEEDED
        ? "did not answer in time"
        : "did not answer: " + error.getMessage();
  }

  /** Cancels a call, and writes an audit line. */
  public CompletableFuture<CancelCallResult> cancel(CancelCallRequest request, Principal sender) {
    Caller caller;
    try {
      caller = callers.resolve(request.getCaller(), sender);
    } catch (MetadataException e) {
      audit.write(AuditLog.somebody(sender), CANCEL, subject(request), e.code().name(), 0);
      return CompletableFuture.failedFuture(e);
    }
    long start = System.nanoTime();
    return run(
            callers.isOperator(caller) ? User.ADMINISTRATION : caller.share(),
            () -> route(request, caller))
        .whenComplete((unused, failure) -> {
          String result = failure == null ? "OK" : MetadataExceptions.unwrap(failure).code().name();
          audit.write(caller, CANCEL, subject(request), result, System.nanoTime() - start);
        });
  }

  private static String subject(CancelCallRequest request) {
    return "call=" + request.getId();
  }

  private CompletableFuture<CancelCallResult> route(CancelCallRequest request, Caller caller) {
    if (!(CancelTarget.parse(request.getId(), "id") instanceof CancelTarget.Call call)) {
      throw MetadataException.invalid(
          "id", "'" + request.getId() + "' is not a call id; use CancelTask to cancel it");
    }
    if (!request.getMemberOf().isEmpty()) {
      checkAddressee(request.getMemberOf(), call.master());
    }
    if (member(call.master(), "id").equals(node)) {
      audit.activity().running().cancel(call, caller, callers.isOperator(caller));
      return CompletableFuture.completedFuture(CancelCallResult.getDefaultInstance());
    }
    CancelCallRequest.Builder forwarded = request.toBuilder().setMemberOf(peers.groupId());
    forwarded.setCaller(caller.forwarded());
    return peers
        .cancel(call.master(), forwarded.build())
        .exceptionally(failure -> {
          MetadataException error = MetadataExceptions.unwrap(failure);
          throw error.code() == ErrorCode.NOT_FOUND || error.code() == ErrorCode.PERMISSION_DENIED
              ? error
              : new MetadataException(
                  error.code(), "The master " + call.master() + " " + problem(error));
        });
  }
}
