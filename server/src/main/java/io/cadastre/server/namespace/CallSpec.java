package io.cadastre.server.namespace;

import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.CallResponse;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.namespace.NamespaceReads.Call;
import io.cadastre.server.namespace.operation.OperationFactory;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Describes one operation of {@link CallRequest}: how it is audited, admitted and run. {@link
 * CallSpecs} has one for each operation. Immutable.
 */
public final class CallSpec {
  /** A property that changes how a master schedules a call. */
  public enum Trait {
    /** An operator's call counts against the share of administration, not the operator's own. */
    ADMINISTRATIVE,

    /**
     * Reads a single path or a short listing. A frame that holds only such calls may run on several
     * threads.
     */
    LOOKUP,

    /** Is planned and journaled by the leader. */
    MUTATION,
    /** May run in steps in a store, for longer than the TTL of its operation id. */
    STEPPED
  }

  /** The components that run calls. */
  record Services(
      NamespaceReads reads,
      FeedReads feeds,
      LeaderReads leader,
      MountChecks checks,
      OpenFiles openFiles,
      MountStates mounts,
      NamespaceChanges changes) {}

  /** Runs a call on a planner thread. May throw a {@code MetadataException}. */
  interface Handler {
    CompletableFuture<CallResponse.Builder> run(Services services, Call call);
  }

  private final CallRequest.OpCase op;
  private final String name;
  private final Function<CallRequest, String> subject;
  private final Function<CallRequest, String> destination;
  private final Function<CallRequest, List<String>> paths;
  private final Set<Trait> traits;
  private final Handler handler;

  private CallSpec(CallRequest.OpCase op, Function<CallRequest, String> subject, Handler handler) {
    this(op, subject, request -> null, request -> List.of(), EnumSet.noneOf(Trait.class), handler);
  }

  private CallSpec(
      CallRequest.OpCase op,
      Function<CallRequest, String> subject,
      Function<CallRequest, String> destination,
      Function<CallRequest, List<String>> paths,
      Set<Trait> traits,
      Handler handler) {
    this.op = op;
    this.name = op.name().toLowerCase(Locale.ROOT);
    this.subject = subject;
    this.destination = destination;
    this.paths = paths;
    this.traits = traits;
    this.handler = handler;
  }

  /** A call that its handler serves without the journal. */
  static CallSpec read(
      CallRequest.OpCase op, Function<CallRequest, String> subject, Handler handler) {
    return new CallSpec(op, subject, handler);
  }

  /** A read that any master can serve from one view, without a sync. */
  static CallSpec stateRead(
      CallRequest.OpCase op,
      Function<CallRequest, String> subject,
      BiFunction<AppliedView, Call, CallResponse.Builder> reader) {
    return read(
        op,
        subject,
        (services, call) ->
            services
                .reads()
                .read(NamespaceReads.ofState(call), (view, pass) -> reader.apply(view, call)));
  }

  /** A change, which the leader plans and journals. */
  static CallSpec mutation(
      CallRequest.OpCase op, Function<CallRequest, String> subject, OperationFactory factory) {
    return new CallSpec(op, subject, (services, call) -> services.changes().run(call, factory))
        .with(Trait.MUTATION);
  }

  CallSpec with(Trait trait) {
    Set<Trait> more = EnumSet.of(trait);
    more.addAll(traits);
    return new CallSpec(op, subject, destination, paths, more, handler);
  }

  CallSpec withDestination(Function<CallRequest, String> path) {
    return new CallSpec(op, subject, path, paths, traits, handler);
  }

  CallSpec withPaths(Function<CallRequest, List<String>> all) {
    return new CallSpec(op, subject, destination, all, traits, handler);
  }

  CallRequest.OpCase op() {
    return op;
  }

  /** The operation's name in the audit log and in metrics. */
  public String name() {
    return name;
  }

  /** What the audit log shows as the path: a path, a text such as {@code task=7}, or "". */
  public String subject(CallRequest request) {
    return subject.apply(request);
  }

  /**
   * The files of a batch, each of which gets an audit line if it succeeds. Empty for other calls.
   */
  public List<String> paths(CallRequest request) {
    return paths.apply(request);
  }

  /** The second path in the audit log; null if the operation has none. */
  public String destination(CallRequest request) {
    return destination.apply(request);
  }

  public boolean has(Trait trait) {
    return traits.contains(trait);
  }

  CompletableFuture<CallResponse.Builder> run(Services services, Call call) {
    return handler.run(services, call);
  }
}
