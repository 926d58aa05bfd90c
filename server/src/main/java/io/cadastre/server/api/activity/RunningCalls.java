package io.cadastre.server.api.activity;

import io.cadastre.core.api.CancelTarget;
import io.cadastre.core.api.TopQuery;
import io.cadastre.core.api.proto.RunningWork;
import io.cadastre.core.api.proto.TopReport;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.time.TimeSource;
import io.cadastre.server.transaction.access.Caller;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** The listings, diffs and foreground loads that run on this master. Thread-safe. */
public final class RunningCalls {
  /** A call that can be cancelled. Any thread may call its methods, which must not block. */
  public interface Cancellable {
    /** The entries that it has sent or compared. */
    long entries();

    /** Stops the call, and fails it with this error. The call may have ended already. */
    void cancel(MetadataException reason);

    /** Whether it has become a background task, which is reported instead. */
    default boolean isTask() {
      return false;
    }
  }

  /** The entry of one call, which must be ended when the call ends. */
  public final class Registration {
    private final long number = numbers.incrementAndGet();
    private final long startNanos = time.nanoTime();
    private final Caller caller;
    private final String operation;
    private final String path;
    private final Cancellable call;

    private Registration(Caller caller, String operation, String path, Cancellable call) {
      this.caller = caller;
      this.operation = operation;
      this.path = path;
      this.call = call;
    }

    /** Makes the call visible. From here on it may be cancelled. */
    public void begin() {
      running.put(number, this);
    }

    /** Idempotent. */
    public void end() {
      running.remove(number);
    }

    private RunningWork toProto() {
      return RunningWork.newBuilder()
          .setId(new CancelTarget.Call(number, node).id())
          .setOperation(operation)
          .setState("RUNNING")
          .setNode(node)
          .setUser(caller.user())
          .setAddress(caller.address())
          .setPath(CallWindow.shortened(path))
          .setElapsedMillis(TimeUnit.NANOSECONDS.toMillis(time.nanoTime() - startNanos))
          .setEntries(call.entries())
          .build();
    }
  }

  private final String node;
  private final TimeSource time;
  private final Map<Long, Registration> running = new ConcurrentHashMap<>();

  /** Starts at the time, so that an id from before a restart does not name a new call. */
  private final AtomicLong numbers;

  RunningCalls(String node, TimeSource time) {
    this.node = node;
    this.time = time;
    this.numbers = new AtomicLong(time.wallMillis());
  }

  /** Prepares the entry of a call; see {@link Registration#begin}. */
  public Registration register(Caller caller, String operation, String path, Cancellable call) {
    return new Registration(caller, operation, path, call);
  }

  /**
   * @param operator whether the caller may cancel the calls of other users
   * @throws MetadataException NOT_FOUND or PERMISSION_DENIED
   */
  public void cancel(CancelTarget.Call id, Caller by, boolean operator) {
    Registration found = running.get(id.number());
    if (found != null && !operator && !found.caller.user().equals(by.user())) {
      throw new MetadataException(
              ErrorCode.PERMISSION_DENIED,
              "Permission denied: the call was started by another user")
          .with("user", by.user());
    }
    if (found == null || !running.remove(id.number(), found)) {
      throw new MetadataException(
          ErrorCode.NOT_FOUND,
          "The call " + id.id() + " is not running; `cadastre top` lists those that are");
    }
    found.call.cancel(
        new MetadataException(
            ErrorCode.CANCELLED, "The call was cancelled by the user '" + by.user() + "'"));
  }

  /** Adds the oldest calls, and the number of all. */
  void addTo(TopReport.Builder report) {
    List<Registration> calls = running.values().stream().filter(it -> !it.call.isTask()).toList();
    report.setRunningTotal(calls.size());
    calls.stream()
        .sorted(Comparator.comparingLong(it -> it.number))
        .limit(TopQuery.MAX_LIMIT)
        .forEach(it -> report.addRunning(it.toProto()));
  }
}
