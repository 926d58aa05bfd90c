package io.cadastre.server.api.call;

import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.CallResponse;
import io.cadastre.core.error.MetadataException;
import io.cadastre.server.state.admission.Admission;
import io.cadastre.server.state.admission.Permit;
import io.cadastre.server.state.admission.User;
import io.cadastre.server.transaction.MetadataExceptions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;

/**
 * Calls that one network thread has received from different connections. Each is admitted by
 * itself, but one user's calls go to the planner pool together, because waking a thread costs more
 * than a lookup. Used only by the thread that created it; never blocks.
 */
public final class CallBatch {
  /** The calls of one task. With more, one thread would work while the others are idle. */
  private static final int RUN_OF_CALLS = 32;

  private final Thread owner = Thread.currentThread();
  private final Calls calls;
  private final Executor planner;
  private final Map<User, List<Call>> admitted = new HashMap<>();

  /** The call inside {@link #add}. One that has waited for admission is not held back again. */
  private Call adding;

  CallBatch(Calls calls, Executor planner) {
    this.calls = calls;
    this.planner = planner;
  }

  /** Whether no call waits for {@link #flush}. */
  public boolean isEmpty() {
    return admitted.isEmpty();
  }

  /** As {@link Calls#call}, but the call may not start before {@link #flush}. */
  public Permit add(CallRequest request, Principal principal, Consumer<CallResponse> answer) {
    adding = new Call(request, principal, answer);
    try {
      User user = calls.admission().user(request, principal);
      return calls.admit(user, request.getTimeoutMillis(), adding);
    } finally {
      adding = null;
    }
  }

  /** Starts the admitted calls. */
  public void flush() {
    List<List<Call>> runs = List.copyOf(admitted.values());
    admitted.clear();
    runs.forEach(this::start);
  }

  private void start(List<Call> run) {
    try {
      run.get(0).permit.user().on(planner).execute(() -> run.forEach(Call::run));
    } catch (RejectedExecutionException e) {
      for (Call call : run) {
        call.permit.close();
        call.refused(MetadataExceptions.unwrap(e));
      }
    }
  }

  private final class Call implements Admission.Listener {
    private final long arrivalNanos = System.nanoTime();
    private final CallRequest request;
    private final Principal principal;
    private final Consumer<CallResponse> answer;
    private Permit permit;

    Call(CallRequest request, Principal principal, Consumer<CallResponse> answer) {
      this.request = request;
      this.principal = principal;
      this.answer = answer;
    }

    @Override
    public void admitted(Permit granted) {
      permit = granted;
      if (Thread.currentThread() != owner || adding != this) {
        start(List.of(this));
        return;
      }
      List<Call> run = admitted.computeIfAbsent(granted.user(), unused -> new ArrayList<>());
      run.add(this);
      if (run.size() == RUN_OF_CALLS) {
        start(admitted.remove(granted.user()));
      }
    }

    @Override
    public void refused(MetadataException busy) {
      answer.accept(calls.admission().refuse(request, principal, busy));
    }

    void run() {
      calls.run(request, principal, arrivalNanos, permit, answer);
    }
  }
}
