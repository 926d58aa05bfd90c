package io.cadastre.server.api.rpc;

import com.google.protobuf.ByteString;
import io.cadastre.core.api.ErrorInfos;
import io.cadastre.core.api.FrameLimits;
import io.cadastre.core.api.StatusMapper;
import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.CallResponse;
import io.cadastre.core.api.proto.RequestFrame;
import io.cadastre.core.api.proto.ResponseFrame;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.server.api.call.CallAdmission;
import io.cadastre.server.api.call.CallHandler;
import io.cadastre.server.api.call.Principal;
import io.cadastre.server.namespace.CallSpec;
import io.cadastre.server.namespace.CallSpecs;
import io.cadastre.server.state.admission.Admission;
import io.cadastre.server.state.admission.Permit;
import io.cadastre.server.state.admission.User;
import io.cadastre.server.transaction.MetadataExceptions;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * One client's pipelined stream. Each frame of calls is a task of the planner pool, which runs the
 * calls in order. Lookups need no order, so a frame of only lookups is split into several tasks.
 * The calls of one user in a frame are admitted, queued or refused together. Each response frame
 * carries the responses that are ready.
 *
 * <p>The stream requests the next frame only while the open calls and the bytes of unread responses
 * are below their limits. Flow control therefore slows a client that sends faster than it reads,
 * and memory stays bounded. Unread responses wait in gRPC's buffers and not on the heap, so that
 * {@link UnreadResponses} limits them for all streams together.
 */
final class PipelineStream implements StreamObserver<RequestFrame> {
  private static final int FRAME_RESPONSES = 512;

  /**
   * While this many bytes of responses wait for the client, the stream requests no further frame.
   */
  private static final long MAX_READY_BYTES = 4 << 20;

  /**
   * Beyond this many, responses lose their pages. The count falls only when the client has caught
   * up, so the calls that are open at {@link #MAX_READY_BYTES} need room above it.
   */
  private static final long MAX_PAGE_BYTES = 2 * MAX_READY_BYTES;

  /**
   * The number of calls whose responses are sent together, and of lookups in one task. A smaller
   * value costs more response frames. With a larger one, one thread does the lookups while the
   * others and the client wait. With 128 callers of stat on two processors, 32 gave a higher rate
   * than 8, 16 and 64.
   */
  private static final int RUN_OF_CALLS = 32;

  /** Calls that a task runs before it lets other users have the thread. */
  private static final int CALLS_PER_TURN = 4 * RUN_OF_CALLS;

  private final ServerCallStreamObserver<ResponseFrame> client;
  private final CallHandler handler;
  private final Executor planner;
  private final Executor responders;
  private final String node;
  private final Principal principal;
  private final int maxOpen;
  private final CallAdmission admission;
  private final Set<Permit> queued = ConcurrentHashMap.newKeySet();
  private final AtomicInteger open = new AtomicInteger();
  private final AtomicInteger owedRequests = new AtomicInteger();
  private final ConcurrentLinkedQueue<CallResponse> ready = new ConcurrentLinkedQueue<>();
  private final AtomicLong readyBytes = new AtomicLong();
  private final AtomicInteger sending = new AtomicInteger();
  private io.cadastre.core.api.proto.Caller lastCaller =
      io.cadastre.core.api.proto.Caller.getDefaultInstance();
  private String lastClusterId = "";
  // What was sent while the client was not ready. Used only by send().
  private int unreadResponses;
  private long unreadBytes;
  private volatile boolean finished;
  private volatile boolean clientDone;
  private volatile StatusRuntimeException refusal;

  PipelineStream(
      ServerCallStreamObserver<ResponseFrame> client,
      CallHandler handler,
      Executor planner,
      Executor responders,
      String node,
      Principal principal,
      int maxOpen,
      CallAdmission admission) {
    this.client = client;
    this.handler = handler;
    this.planner = planner;
    this.responders = responders;
    this.node = node;
    this.principal = principal;
    this.maxOpen = maxOpen;
    this.admission = admission;
    client.disableAutoRequest();
    client.setOnReadyHandler(this::scheduleSend);
    client.setOnCancelHandler(this::abandon);
    client.request(1);
  }

  @Override
  public void onNext(RequestFrame frame) {
    long arrival = System.nanoTime();
    if (frame.getCallsCount() > FrameLimits.MAX_CALLS) {
      refusal =
          StatusMapper.toStatus(
              MetadataException.invalid(
                  "calls",
                  "a frame may have at most "
                      + FrameLimits.MAX_CALLS
                      + " calls, got "
                      + frame.getCallsCount()));
      scheduleSend();
      return;
    }
    if (frame.hasCaller()) {
      lastCaller = frame.getCaller();
      // An authenticated stream is charged to its principal, not to the users of its calls.
      if (principal.proof() == null) {
        UnreadResponses.chargeTo(lastCaller.getUser());
      }
    }
    if (!frame.getClusterId().isEmpty()) {
      lastClusterId = frame.getClusterId();
    }
    io.cadastre.core.api.proto.Caller caller = lastCaller;
    String clusterId = lastClusterId;
    open.addAndGet(frame.getCallsCount());
    owedRequests.incrementAndGet();
    askForMore();
    admission
        .byUser(frame.getCallsList(), caller, principal)
        .forEach((user, calls) -> new Frame(calls, caller, clusterId, arrival).admit(user));
  }

  /** The calls of one user in one frame. */
  private final class Frame implements Admission.Listener {
    private final List<CallRequest> calls;
    private final io.cadastre.core.api.proto.Caller caller;
    private final String clusterId;
    private final long arrivalNanos;
    private volatile Permit permit;
    private volatile boolean decided;

    Frame(
        List<CallRequest> calls,
        io.cadastre.core.api.proto.Caller caller,
        String clusterId,
        long arrivalNanos) {
      this.calls = calls;
      this.caller = caller;
      this.clusterId = clusterId;
      this.arrivalNanos = arrivalNanos;
    }

    void admit(User user) {
      Permit requested = admission.request(user, calls, this);
      if (!decided) {
        permit = requested;
        queued.add(requested);
        // Another thread may have decided before the permit was in the set.
        if (decided) {
          queued.remove(requested);
        }
      }
    }

    private void leaveQueue() {
      decided = true;
      if (permit != null) {
        queued.remove(permit);
      }
    }

    @Override
    public void admitted(Permit granted) {
      leaveQueue();
      permit = granted;
      if (calls.stream().anyMatch(CallRequest::getAnyMaster)) {
        handler.prepare(calls, arrivalNanos).thenRun(() -> plan(this));
      } else {
        plan(this);
      }
    }

    @Override
    public void refused(MetadataException busy) {
      leaveQueue();
      refuse(calls, this, busy);
    }
  }

  private void plan(Frame frame) {
    List<CallRequest> calls = frame.calls;
    Executor turns = frame.permit.user().on(planner);
    int cut = calls.stream().allMatch(PipelineStream::isLookup) ? RUN_OF_CALLS : calls.size();
    for (int from = 0; from < calls.size(); from += cut) {
      List<CallRequest> task = calls.subList(from, Math.min(calls.size(), from + cut));
      try {
        turns.execute(() -> handle(task, frame));
      } catch (RejectedExecutionException e) {
        reject(task, frame, e);
      }
    }
  }

  private static boolean isLookup(CallRequest call) {
    return CallSpecs.of(call).has(CallSpec.Trait.LOOKUP);
  }

  private void reject(List<CallRequest> calls, Frame frame, RejectedExecutionException cause) {
    frame.permit.release(calls.size());
    refuse(calls, frame, MetadataExceptions.unwrap(cause));
  }

  private void refuse(List<CallRequest> calls, Frame frame, MetadataException reason) {
    admission.refuse(calls, frame.caller, principal, reason).forEach(this::answer);
  }

  /**
   * Runs calls. Most reads complete synchronously, and this thread sends their responses together
   * after each run of calls. Waking another thread for each response would cost more than a lookup.
   */
  private void handle(List<CallRequest> calls, Frame frame) {
    int turn = Math.min(calls.size(), CALLS_PER_TURN);
    for (int from = 0; from < turn; from += RUN_OF_CALLS) {
      Run run = new Run(frame.permit);
      try {
        for (CallRequest call : calls.subList(from, Math.min(calls.size(), from + RUN_OF_CALLS))) {
          handler.handle(call, frame.caller, frame.clusterId, principal, frame.arrivalNanos, run);
        }
      } finally {
        run.end();
      }
    }
    if (turn < calls.size()) {
      List<CallRequest> rest = calls.subList(turn, calls.size());
      try {
        frame.permit.user().resume(planner, () -> handle(rest, frame));
      } catch (RejectedExecutionException e) {
        reject(rest, frame, e);
      }
    }
  }

  /**
   * Collects the responses that its own thread produces until the run ends. Sends all others
   * immediately.
   */
  private final class Run implements Consumer<CallResponse> {
    private final Thread thread = Thread.currentThread();
    private List<CallResponse> answers = new ArrayList<>(RUN_OF_CALLS);
    private final Permit permit;

    Run(Permit permit) {
      this.permit = permit;
    }

    @Override
    public void accept(CallResponse built) {
      CallResponse response = readyBytes.get() >= MAX_PAGE_BYTES ? withoutPage(built) : built;
      if (Thread.currentThread() == thread && answers != null) {
        answers.add(response);
      } else {
        permit.release(1);
        answer(response);
      }
    }

    void end() {
      List<CallResponse> gathered = answers;
      answers = null;
      if (!gathered.isEmpty()) {
        permit.release(gathered.size());
        readyBytes.addAndGet(bytes(gathered));
        ready.addAll(gathered);
        if (sending.getAndIncrement() == 0) {
          send();
        }
      }
    }
  }

  /** One frame can request thousands of pages, which must not pile up for a slow reader. */
  private static CallResponse withoutPage(CallResponse response) {
    if (response.hasFeedPage()) {
      MetadataException busy =
          new MetadataException(ErrorCode.BUSY, "The client has not read its earlier responses");
      return response.toBuilder().setError(ErrorInfos.toProto(busy)).build();
    }
    // The client then lists with a stream, which has flow control.
    return response.hasPage() ? response.toBuilder().setPage(ByteString.EMPTY).build() : response;
  }

  private void askForMore() {
    while (open.get() < maxOpen && readyBytes.get() < MAX_READY_BYTES) {
      int owed = owedRequests.get();
      if (owed == 0) {
        return;
      }
      if (owedRequests.compareAndSet(owed, owed - 1)) {
        client.request(1);
      }
    }
  }

  private static long bytes(List<CallResponse> responses) {
    long bytes = 0;
    for (CallResponse response : responses) {
      bytes += response.getSerializedSize();
    }
    return bytes;
  }

  private void answer(CallResponse response) {
    readyBytes.addAndGet(response.getSerializedSize());
    ready.add(response);
    scheduleSend();
  }

  private void scheduleSend() {
    if (sending.getAndIncrement() == 0) {
      try {
        responders.execute(this::send);
      } catch (RejectedExecutionException e) {
        finished = true;
      }
    }
  }

  /**
   * Sends the ready responses. Only the caller that raised {@link #sending} from 0 starts this
   * method, so it never runs concurrently.
   */
  private void send() {
    int seen;
    do {
      seen = sending.get();
      while (!finished && !ready.isEmpty()) {
        sendFrame();
      }
      if (!finished && unreadResponses > 0 && client.isReady()) {
        int responses = unreadResponses;
        long bytes = unreadBytes;
        unreadResponses = 0;
        unreadBytes = 0;
        release(responses, bytes);
      }
      if (!finished && refusal != null) {
        finished = true;
        client.onError(refusal);
      }
      if (finished) {
        ready.clear();
      } else if (clientDone && open.get() <= 0) {
        finished = true;
        client.onCompleted();
      }
    } while (!sending.compareAndSet(seen, 0));
  }

  private void sendFrame() {
    ResponseFrame.Builder frame = ResponseFrame.newBuilder().setNode(node);
    CallResponse response;
    while (frame.getResponsesCount() < FRAME_RESPONSES && (response = ready.poll()) != null) {
      frame.addResponses(response);
    }
    boolean accepted = client.isReady();
    client.onNext(frame.build());
    long bytes = bytes(frame.getResponsesList());
    if (accepted) {
      release(frame.getResponsesCount(), bytes);
    } else {
      unreadResponses += frame.getResponsesCount();
      unreadBytes += bytes;
    }
  }

  private void release(int responses, long bytes) {
    open.addAndGet(-responses);
    readyBytes.addAndGet(-bytes);
    askForMore();
  }

  @Override
  public void onError(Throwable failure) {
    abandon();
  }

  /** The client has disconnected, so its queued calls never run. */
  private void abandon() {
    finished = true;
    ready.clear();
    queued.forEach(Permit::cancel);
  }

  @Override
  public void onCompleted() {
    clientDone = true;
    scheduleSend();
  }
}
