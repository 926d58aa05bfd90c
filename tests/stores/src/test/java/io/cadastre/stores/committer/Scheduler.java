package io.cadastre.stores.committer;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.hadoop.fs.Path;

/**
 * Runs the tasks of one job with Cadastre's committer and with the oracle, in lockstep and in a
 * random order. As in Spark and MapReduce, one attempt of a task at a time may commit, and that
 * right ends when the engine loses the attempt. A lost attempt may keep running.
 *
 * <p>The default committer keeps the files of a lost attempt in two cases, which the oracle is
 * spared: an empty attempt creates its work directory there, so that it commits, and a lost attempt
 * does not commit there after its task has succeeded.
 */
final class Scheduler {
  static final List<String> PARTITIONS =
      List.of("day=0/hour=0", "day=0/hour=1", "day=1/hour=0", "day=2 %3A/hour=0");

  private static final int MAX_TASKS = 3;

  /** Later attempts are not lost, so that the job ends. */
  private static final int MAX_LOST_ATTEMPTS = 3;

  private enum Step {
    WRITE,
    PREPARE,
    REQUEST_PERMISSION,
    COMMIT,
    REPORT
  }

  private final Random random;
  private final List<String> history;
  private final Driver ours;
  private final Driver oracle;
  private final int tasks;
  private final List<Attempt> started = new ArrayList<>();
  private final List<Attempt> running = new ArrayList<>();
  private final Map<Integer, Attempt> permitted = new HashMap<>();
  private final Map<Integer, Attempt> succeeded = new HashMap<>();

  private final class Attempt {
    final int task;
    final int number;
    final Driver.Task inOurs;
    final Driver.Task inOracle;
    final Map<String, String> files = new TreeMap<>();
    Step next = Step.WRITE;
    boolean lost;
    boolean needsCommit;

    /** Whether another attempt of the task has committed since this one has prepared its commit. */
    boolean overtaken;

    Attempt(int task, int number) throws IOException {
      this.task = task;
      this.number = number;
      inOurs = ours.task(task, number);
      inOracle = oracle.task(task, number);
      for (int left = random.nextInt(3); left > 0; left--) {
        String partition = PARTITIONS.get(random.nextInt(PARTITIONS.size()));
        files.put(partition + "/part-" + task, random.nextInt(8) == 0 ? "" : "rows of " + this);
      }
    }

    @Override
    public String toString() {
      return "attempt " + task + "." + number;
    }
  }

  /**
   * @param history receives a line for each step
   */
  Scheduler(Random random, List<String> history, Driver ours, Driver oracle) {
    this.random = random;
    this.history = history;
    this.ours = ours;
    this.oracle = oracle;
    tasks = 1 + random.nextInt(MAX_TASKS);
  }

  /** Returns the partitions of the successful attempts. Other attempts may still be running. */
  Set<String> runTasks() throws IOException {
    while (succeeded.size() < tasks || (!running.isEmpty() && random.nextInt(4) > 0)) {
      int task = random.nextInt(tasks);
      long alive = running.stream().filter(one -> one.task == task && !one.lost).count();
      if (!succeeded.containsKey(task) && (alive == 0 || (alive == 1 && random.nextInt(6) == 0))) {
        Attempt attempt =
            new Attempt(task, (int) started.stream().filter(one -> one.task == task).count());
        started.add(attempt);
        running.add(attempt);
      } else if (!running.isEmpty()) {
        step(running.get(random.nextInt(running.size())));
      }
    }
    Set<String> partitions = new TreeSet<>();
    for (Attempt attempt : succeeded.values()) {
      attempt.files.keySet().forEach(name -> partitions.add(name.replaceAll("/[^/]*$", "")));
    }
    return partitions;
  }

  /** Most losses are around the commit, and a lost attempt is slow. */
  private void step(Attempt attempt) throws IOException {
    int odds = attempt.next.compareTo(Step.COMMIT) >= 0 ? 3 : 10;
    if (!attempt.lost && attempt.number < MAX_LOST_ATTEMPTS && random.nextInt(odds) == 0) {
      lose(attempt);
    } else if (!attempt.lost || random.nextInt(4) == 0) {
      advance(attempt);
    }
  }

  private void lose(Attempt attempt) throws IOException {
    history.add(attempt + " is lost");
    attempt.lost = true;
    permitted.remove(attempt.task, attempt);
    switch (random.nextInt(4)) {
      case 0 -> abort(attempt);
      case 1 -> running.remove(attempt);
      default -> history.add(attempt + " keeps running");
    }
  }

  private void abort(Attempt attempt) throws IOException {
    history.add(attempt + " aborts");
    running.remove(attempt);
    permitted.remove(attempt.task, attempt);
    attempt.inOurs.abort();
    attempt.inOracle.abort();
  }

  private void advance(Attempt attempt) throws IOException {
    Step step = attempt.next;
    history.add(attempt + " " + step + (step == Step.WRITE ? " " + attempt.files.keySet() : ""));
    attempt.next = Step.values()[Math.min(step.ordinal() + 1, Step.REPORT.ordinal())];
    switch (step) {
      case WRITE -> {
        attempt.inOurs.write(attempt.files);
        Path work = attempt.inOracle.write(attempt.files).pathOf("");
        work.getFileSystem(attempt.inOracle.context.getConfiguration()).mkdirs(work);
      }
      case PREPARE -> {
        attempt.needsCommit = attempt.inOurs.committer.needsTaskCommit(attempt.inOurs.context);
        attempt.overtaken = false;
      }
      case REQUEST_PERMISSION -> {
        if (attempt.lost || permitted.putIfAbsent(attempt.task, attempt) != null) {
          abort(attempt);
        }
      }
      case COMMIT -> commit(attempt);
      case REPORT -> {
        running.remove(attempt);
        if (!attempt.lost) {
          succeeded.put(attempt.task, attempt);
        }
      }
    }
  }

  private void commit(Attempt attempt) throws IOException {
    try {
      if (attempt.needsCommit) {
        attempt.inOurs.committer.commitTask(attempt.inOurs.context);
      }
    } catch (IOException e) {
      assertThat(attempt.overtaken).as("%s has a reason to fail with %s", attempt, e).isTrue();
      abort(attempt);
      return;
    }
    if (!succeeded.containsKey(attempt.task)) {
      attempt.inOracle.commit();
    }
    running.stream().filter(one -> one.task == attempt.task).forEach(one -> one.overtaken = true);
  }

  /** Lets the attempts that have outlived their job try to finish. Then ends all attempts. */
  void finishLateAttempts() throws IOException {
    for (Attempt attempt : running) {
      history.add(attempt + " outlives its job");
      try {
        if (attempt.next == Step.WRITE) {
          attempt.inOurs.write(attempt.files);
        }
        attempt.inOurs.commit();
      } catch (IOException e) {
        assertThat(e).hasMessageContaining("has ended");
      }
    }
    for (Attempt attempt : started) {
      attempt.inOurs.abort();
    }
  }
}
