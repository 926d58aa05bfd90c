package io.cadastre.server.cluster.quorum;

import io.cadastre.core.api.proto.CheckStateResult;
import io.cadastre.core.api.proto.StateHashRequest;
import io.cadastre.core.api.proto.StateHashResult;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.thread.Threads;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.raft.Membership;
import io.cadastre.journal.record.proto.CheckState;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.StateVerdict;
import io.cadastre.journal.snapshot.StateHash;
import io.cadastre.journal.snapshot.Workers;
import io.cadastre.server.namespace.LeadershipSource;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.server.transaction.MetadataExceptions;
import io.grpc.StatusRuntimeException;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the states of the running members. When a member applies a CheckState record, it takes a
 * view immediately after the record and hashes it in the background. A member holds at most two
 * such views. The leader collects the hashes and journals the verdict. It does so on a dedicated
 * thread, so a check outlives the call that started it. Thread-safe.
 */
public final class StateCheckService implements StateChecks, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(StateCheckService.class);
  private static final int KEPT_RESULTS = 16;
  private static final long POLL_MILLIS = 50;

  private static final long MAX_POLL_MILLIS = 1_000;

  /** A check that this master has started as the leader. */
  private record Check(long index, HashCollector hashes, CompletableFuture<CheckStateResult> end) {}

  private final String node;
  private final long openedAtIndex;
  private final Supplier<Membership> members;
  private final Dialer dialer;
  private final LeadershipSource leaderships;
  private final ExecutorService hasher;
  private final Map<Long, StateHashResult> results = newest();
  private final Map<Long, Check> checks = newest();
  private final Semaphore collectors = new Semaphore(KEPT_RESULTS);
  private final AtomicLong progress = new AtomicLong();
  private volatile boolean closed;

  /**
   * @param openedAtIndex the state index of the store when this master opened it
   */
  public StateCheckService(
      String node,
      long openedAtIndex,
      Supplier<Membership> members,
      LeadershipSource leaderships,
      Dialer dialer) {
    this.node = node;
    this.openedAtIndex = openedAtIndex;
    this.members = members;
    this.dialer = dialer;
    this.leaderships = leaderships;
    this.hasher =
        // A view keeps RocksDB from discarding old data, so only one view may wait for the thread.
        new ThreadPoolExecutor(
            1,
            1,
            0,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(1),
            Threads.named(node + "-state-hash"));
  }

  /** A thread-safe map that keeps only its newest entries. */
  private static <V> Map<Long, V> newest() {
    return Collections.synchronizedMap(
        new LinkedHashMap<>() {
          private static final long serialVersionUID = 1L;

          @Override
          protected boolean removeEldestEntry(Map.Entry<Long, V> eldest) {
            return size() > KEPT_RESULTS;
          }
        });
  }

  /**
   * Hashes the view after a CheckState record. Called on the apply thread. If too many views are
   * held, this one is not hashed, and its result is FAILED.
   */
  public void hash(AppliedView view) {
    hash(view, () -> 0);
  }

  /**
   * Like {@link #hash(AppliedView)}, with progress reports.
   *
   * @param estimate the estimated number of rows in the whole state
   */
  public void hash(AppliedView view, LongSupplier estimate) {
    long index = view.stateIndex();
    put(index, StateHashResult.newBuilder().setState("PENDING"));
    try {
      hasher.execute(() -> {
        try (view) {
          long expected = estimate.getAsLong();
          StateHash hash =
              StateHash.of(view, Workers.halfOfTheCores(), rows -> hashed(index, rows, expected));
          put(
              index,
              StateHashResult.newBuilder()
                  .setState("READY")
                  .setHash(hash.hash())
                  .setRows(hash.rows()));
        } catch (CancellationException e) {
          put(index, StateHashResult.newBuilder().setState("FAILED"));
        } catch (RuntimeException e) {
          LOG.error("The state at index {} could not be hashed", index, e);
          put(index, StateHashResult.newBuilder().setState("FAILED"));
        }
      });
    } catch (RejectedExecutionException e) {
      view.close();
      LOG.warn("Skipped hashing the state at index {}: earlier checks are still running", index);
      put(index, StateHashResult.newBuilder().setState("FAILED"));
    }
  }

  private void hashed(long index, long rows, long expected) {
    if (closed) {
      throw new CancellationException("this master is stopping");
    }
    progress.incrementAndGet();
    put(
        index,
        StateHashResult.newBuilder().setState("PENDING").setRows(rows).setExpectedRows(expected));
  }

  private void put(long index, StateHashResult.Builder result) {
    results.put(index, result.setNode(node).setIndex(index).build());
  }

  @Override
  public StateHashResult result(long stateIndex) {
    StateHashResult known = results.get(stateIndex);
    if (known == null) {
      // After a restart or a checkpoint the record is never applied again; the leader must not
      // wait.
      return StateHashResult.newBuilder()
          .setNode(node)
          .setIndex(stateIndex)
          .setState(stateIndex <= openedAtIndex ? "FAILED" : "UNKNOWN_INDEX")
          .build();
    }
    return known.getState().equals("PENDING")
        ? known.toBuilder().setProgress(progress.get()).build()
        : known;
  }

  /** A number that changes as long as any member is hashing the state at this index. Blocks. */
  public long progress(long stateIndex) {
    try (MemberChannels channels = new MemberChannels(dialer)) {
      return members.get().all().stream()
          .mapToLong(member -> ask(member, stateIndex, channels).getProgress())
          .sum();
    }
  }

  @Override
  public CheckStateResult check(long timeoutMillis) {
    return follow(0, timeoutMillis, timeoutMillis);
  }

  private Check start(long timeoutMillis, long deadline) {
    Leadership leadership = leaderships.require();
    if (!collectors.tryAcquire()) {
      throw new MetadataException(
          ErrorCode.BUSY, "Too many state checks are running. Try again when one has ended");
    }
    CompletableFuture<Check> started = new CompletableFuture<>();
    Thread thread =
        Threads.daemon(node + "-state-check", () -> run(leadership, timeoutMillis, started));
    thread.start();
    return await(started, deadline)
        .orElseThrow(() ->
            new MetadataException(
                ErrorCode.DEADLINE_EXCEEDED,
                "The check was not journaled in time; make sure that a majority of the"
                    + " masters is running"));
  }

  @Override
  public CheckStateResult resume(long stateIndex, long timeoutMillis) {
    return follow(stateIndex, timeoutMillis, timeoutMillis);
  }

  @Override
  public CheckStateResult follow(long stateIndex, long timeoutMillis, long progressMillis) {
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    Check check = stateIndex == 0 ? null : checks.get(stateIndex);
    if (check == null || check.end().isCompletedExceptionally()) {
      check = start(timeoutMillis, deadline);
    }
    long report = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(progressMillis);
    return await(check, report - deadline < 0 ? report : deadline);
  }

  private static CheckStateResult await(Check check, long deadline) {
    return await(check.end(), deadline)
        .orElseGet(() ->
            outcome(check.index(), check.hashes().results())
                .setVerdict("INCOMPLETE")
                .setRunning(true)
                .build());
  }

  /** Returns empty if the deadline passes. */
  private static <T> Optional<T> await(CompletableFuture<T> future, long deadline) {
    try {
      long left = deadline - System.nanoTime();
      return left <= 0 ? Optional.empty() : Optional.of(future.get(left, TimeUnit.NANOSECONDS));
    } catch (TimeoutException e) {
      return Optional.empty();
    } catch (ExecutionException e) {
      throw MetadataExceptions.unwrap(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw MetadataExceptions.unwrap(e);
    }
  }

  private void run(Leadership leadership, long stallMillis, CompletableFuture<Check> started) {
    CompletableFuture<CheckStateResult> end = new CompletableFuture<>();
    try {
      CheckState.Builder record = CheckState.newBuilder().setCheckId(leadership.clock().millis());
      long index =
          leadership
              .append(List.of(JournalRecord.newBuilder().setCheckState(record).build()))
              .get();
      Check check = new Check(index, new HashCollector(System.nanoTime(), stallMillis), end);
      checks.put(index, check);
      started.complete(check);
      collect(leadership, check);
      end.complete(verdict(leadership, index, check.hashes().results()));
    } catch (ExecutionException | InterruptedException | RuntimeException e) {
      MetadataException failure = MetadataExceptions.unwrap(e);
      if (failure.code() == ErrorCode.INTERNAL) {
        LOG.error("A state check failed", e);
      } else if (failure.code() == ErrorCode.OUTCOME_UNKNOWN) {
        // A second check does no harm, so the client may repeat it at the next leader.
        failure =
            new MetadataException(
                ErrorCode.NOT_LEADER, "This master lost leadership during the check");
      }
      started.completeExceptionally(failure);
      end.completeExceptionally(failure);
    } finally {
      collectors.release();
    }
  }

  private void collect(Leadership leadership, Check check) throws InterruptedException {
    HashCollector hashes = check.hashes();
    try (MemberChannels channels = new MemberChannels(dialer)) {
      for (long pause = POLL_MILLIS; ; pause = Math.min(MAX_POLL_MILLIS, pause + pause / 8)) {
        List<Membership.Member> current = members.get().all();
        hashes.retain(current.stream().map(Membership.Member::name).toList());
        for (Membership.Member member : current) {
          if (hashes.isOpen(member.name())) {
            hashes.add(ask(member, check.index(), channels), System.nanoTime());
          }
        }
        if (closed || leadership.isClosed() || !hashes.shouldWait(System.nanoTime())) {
          return;
        }
        TimeUnit.MILLISECONDS.sleep(pause);
      }
    }
  }

  private StateHashResult ask(Membership.Member member, long index, MemberChannels channels) {
    if (member.name().equals(node)) {
      return result(index);
    }
    try {
      return channels
          .admin(member)
          .getStateHash(StateHashRequest.newBuilder().setIndex(index).build());
    } catch (StatusRuntimeException e) {
      return StateHashResult.newBuilder()
          .setNode(member.name())
          .setIndex(index)
          .setState("UNREACHABLE")
          .build();
    }
  }

  /** Journals the majority's hash. Without a majority, no member can be declared wrong. */
  private CheckStateResult verdict(
      Leadership leadership, long index, List<StateHashResult> collected)
      throws InterruptedException, ExecutionException {
    Map<String, Set<String>> nodes = new HashMap<>();
    for (StateHashResult result : collected) {
      if (result.getState().equals("READY")) {
        nodes.computeIfAbsent(result.getHash(), hash -> new HashSet<>()).add(result.getNode());
      }
    }
    Membership current = members.get();
    String majority =
        nodes.entrySet().stream()
            .filter(entry -> current.isMajority(id -> isAmong(entry.getValue(), current, id)))
            .map(Map.Entry::getKey)
            .findFirst()
            .orElse("");
    StateVerdict.Builder verdict = StateVerdict.newBuilder().setIndex(index).setHash(majority);
    for (StateHashResult result : collected) {
      boolean ready = result.getState().equals("READY");
      if (ready && !majority.isEmpty() && !result.getHash().equals(majority)) {
        verdict.addDifferentNodes(result.getNode());
      } else if (ready && !majority.isEmpty()) {
        verdict.addEqualNodes(result.getNode());
      }
    }
    if (nodes.size() > 1) {
      LOG.error("The states of the members differ at index {}: {}", index, collected);
    }
    leadership.append(List.of(JournalRecord.newBuilder().setStateVerdict(verdict).build())).get();
    return outcome(index, collected).build();
  }

  private static CheckStateResult.Builder outcome(long index, List<StateHashResult> collected) {
    List<String> hashes =
        collected.stream()
            .filter(result -> result.getState().equals("READY"))
            .map(StateHashResult::getHash)
            .toList();
    String word = hashes.size() == collected.size() ? "EQUAL" : "INCOMPLETE";
    return CheckStateResult.newBuilder()
        .setIndex(index)
        .addAllMembers(collected)
        .setVerdict(new HashSet<>(hashes).size() > 1 ? "DIFFERENT" : word);
  }

  private static boolean isAmong(Set<String> names, Membership members, String raftId) {
    return members.all().stream()
        .anyMatch(member -> member.raftId().equals(raftId) && names.contains(member.name()));
  }

  @Override
  public void close() {
    closed = true;
    hasher.shutdown();
    try {
      // Views must be released before the store is closed.
      hasher.awaitTermination(30, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
