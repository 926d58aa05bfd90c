package io.cadastre.cli.drill;

import io.cadastre.cli.drill.Timeline.Call;
import io.cadastre.client.Answer;
import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.Page;
import io.cadastre.core.api.proto.Done;
import io.cadastre.core.api.proto.QuorumMember;
import io.cadastre.core.config.ReadFrom;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.thread.Threads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;

/**
 * The callers of a drill, each on its own thread. The writers and one reader are ordinary clients
 * that retry, so they measure the pauses. One more reader for each master reads only there, without
 * retries.
 */
final class Workload {
  static final int WRITERS = 4;

  /** Masters refuse the retry of a change after five minutes. */
  private static final Duration CALL_TIMEOUT = Duration.ofMinutes(4);

  private static final Duration PINNED_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

  private final MetadataClient writing;
  private final MetadataClient reading;
  private final Timeline timeline;
  private final Violations violations;
  private final List<CheckedDirectory> directories = new ArrayList<>();
  private final List<Thread> threads = new ArrayList<>();

  /** Each thread adds a permit when it ends. */
  private final Semaphore ended = new Semaphore(0);

  private final CountDownLatch stopped = new CountDownLatch(1);

  /** When the last successful call of each ordinary caller began. */
  private final AtomicLongArray succeededMillis = new AtomicLongArray(WRITERS + 1);

  private final AtomicReference<RuntimeException> failure = new AtomicReference<>();

  /**
   * @param reading a client of its own: one that has seen the writers' state indexes could avoid a
   *     stale master
   */
  Workload(
      MetadataClient writing, MetadataClient reading, Timeline timeline, Violations violations) {
    this.writing = writing.withTimeout(CALL_TIMEOUT);
    this.reading = reading.withTimeout(CALL_TIMEOUT);
    this.timeline = timeline;
    this.violations = violations;
  }

  /**
   * @param rate the changes of all writers in a second, and the listings of each reader
   */
  void start(String parent, List<QuorumMember> members, int rate) {
    for (int i = 0; i < WRITERS; i++) {
      String path = parent + "/writer-" + (i + 1);
      writing.createDirectory(path, DrillDirectory.READABLE);
      writing.createFile(path + "/0", CheckedDirectory.EMPTY_FILE);
      directories.add(new CheckedDirectory(path, violations));
    }
    long period = TimeUnit.SECONDS.toNanos(1) / rate;
    for (int i = 0; i < WRITERS; i++) {
      int writer = i;
      repeat("drill-writer", i * period, WRITERS * period, step -> write(writer));
    }
    repeat("drill-reader", 0, period, this::read);
    for (QuorumMember member : members) {

      repeat("drill-reader-" + member.getNode(), 0, period, step -> readAt(member, step));
    }
  }

  private MetadataClient pinnedTo(QuorumMember member) {
    return reading
        .pinnedTo(member.getClientAddress())
        .withReadFrom(ReadFrom.ANY)
        .withRetries(false)
        .withTimeout(PINNED_TIMEOUT);
  }

  /** Whether a master serves a linearizable read now. Works without the callers too. */
  boolean serves(QuorumMember member) {
    try {
      return pinnedTo(member).exists("/").value();
    } catch (MetadataException e) {
      return false;
    }
  }

  private void repeat(String name, long delayNanos, long periodNanos, LongConsumer call) {
    Thread thread =
        Threads.daemon(
            name,
            () -> {
              try {
                long next = System.nanoTime() + delayNanos;
                for (long step = 0;
                    !stopped.await(next - System.nanoTime(), TimeUnit.NANOSECONDS);
                    step++) {
                  call.accept(step);
                  // A pause is not followed by a burst.
                  next = Math.max(next + periodNanos, System.nanoTime());
                }
              } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
              } catch (RuntimeException e) {
                if (stopped.getCount() > 0) {
                  failure.compareAndSet(null, e);
                }
              } finally {
                ended.release();
              }
            });
    threads.add(thread);
    thread.start();
  }

  private void write(int writer) {
    CheckedDirectory directory = directories.get(writer);
    if (directory.isDamaged()) {
      return;
    }
    long began = System.nanoTime();
    try {
      Answer<Done> answer = writing.call(directory.nextChange());
      directory.acknowledged(answer.value().getInodeId());
      timeline.acknowledged(began, answer.served());
    } catch (MetadataException e) {
      if (e.code() != ErrorCode.NOT_FOUND && e.code() != ErrorCode.ALREADY_EXISTS) {
        throw e;
      }
      directory.refused(e.code(), listAtLeader(directory));
    } finally {
      timeline.ended(Call.WRITE, began);
    }
    succeededMillis.set(writer, timeline.millisAt(began));
  }

  private void read(long step) {
    long began = System.nanoTime();
    try {
      check(reading, step);
    } finally {
      timeline.ended(Call.READ, began);
    }
    succeededMillis.set(WRITERS, timeline.millisAt(began));
  }

  private void readAt(QuorumMember member, long step) {
    String master = member.getNode();
    long began = System.nanoTime();
    try {
      // A new view connects immediately. A growing pause between attempts would add to the time of
      // a return.
      check(pinnedTo(member), step);
      timeline.readAt(master, began, "");
    } catch (MetadataException e) {
      if (stopped.getCount() > 0) {
        timeline.readAt(master, began, e.code() + ": " + e.getMessage());
      }
    }
  }

  private void check(MetadataClient client, long step) {
    CheckedDirectory directory = directories.get((int) (step % WRITERS));
    long required = directory.beginRead();
    Map<String, Long> entries = new HashMap<>();
    directory.endRead(required, list(client, directory, entries), entries);
    timeline.checkedRead();
  }

  private Map<String, Long> listAtLeader(CheckedDirectory directory) {
    Map<String, Long> entries = new HashMap<>();
    list(writing.withReadFrom(ReadFrom.LEADER), directory, entries);
    return entries;
  }

  /** Adds the inode id of each entry, and returns the name of the master that has served them. */
  private static String list(
      MetadataClient client, CheckedDirectory directory, Map<String, Long> entries) {
    String master = "a master";
    try (ListStream pages = client.list(directory.path(), ListOptions.DEFAULT)) {
      while (pages.hasNext()) {
        Page page = pages.next();
        master = page.served().node();
        page.entries().forEach(entry -> entries.put(entry.getName(), entry.getId()));
      }
    } catch (MetadataException e) {
      if (e.code() != ErrorCode.NOT_FOUND) {
        throw e;
      }
    }
    return master;
  }

  /** Whether each ordinary caller has completed a call that began after this time. */
  boolean hasResumed(long millis) {
    return IntStream.rangeClosed(0, WRITERS)
        .allMatch(caller -> succeededMillis.get(caller) > millis);
  }

  /** Throws the error of an ordinary caller, if one has failed despite its retries. */
  void throwFailure() {
    if (failure.get() != null) {
      throw failure.get();
    }
  }

  /** Ends all callers, after their running calls. It is safe to repeat. */
  void stop() throws InterruptedException {
    stopped.countDown();
    long end = System.nanoTime() + STOP_TIMEOUT.toNanos();
    for (Thread thread : threads) {
      TimeUnit.NANOSECONDS.timedJoin(thread, end - System.nanoTime());
    }
    abandon();
  }

  /** Ends all callers, and cancels their running calls. */
  void abandon() {
    stopped.countDown();
    threads.forEach(Thread::interrupt);
    ended.acquireUninterruptibly(threads.size());
    threads.clear();
  }

  /** Checks that the leader has all acknowledged changes. Call it after {@link #stop}. */
  void checkLastState() {
    directories.forEach(directory -> directory.end(listAtLeader(directory)));
  }
}
