package io.cadastre.ufs.s3;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.ufs.s3.MemoryBucket.Answer;
import io.cadastre.ufs.s3.MemoryBucket.Request;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.StoreLookup;
import io.cadastre.ufs.spi.UfsAttributes;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UnderFileSystem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Every change, with each of its requests in turn gone wrong in every way that a network, a proxy
 * or a store has. Whatever comes of it, no bytes are lost, and who is told that nothing has changed
 * is told the truth.
 */
class OutcomesTest {
  private static final int THREADS = 16;
  private static final Pattern RUN = Pattern.compile("run-\\d+(?=/)");

  /** Each has a tree of its own in the bucket, so that they can run side by side. */
  private static final Map<String, String> TREE =
      new TreeMap<>(
          Map.of(
              "d/file", "some bytes",
              "d/empty", "",
              "t/", "",
              "t/a", "1",
              "t/sub/b", "22",
              "t/sub/c", "",
              "hollow/", "",
              "to/other", "untouched"));

  /** What is done, all below one run's directory. */
  private enum Change {
    MOVE_FILE("d/file", "to/moved"),
    MOVE_EMPTY_FILE("d/empty", "to/moved"),
    MOVE_SEEN_FILE("d/file", "to/moved"),
    MOVE_DIRECTORY("t", "to/moved"),
    DELETE_FILE("d/file", null),
    DELETE_SEEN_FILE("d/file", null),
    DELETE_DIRECTORY("hollow", null),
    DELETE_TREE("t", null),
    DELETE_FILE_AS_TREE("d/file", null),
    CREATE_FILE(null, "to/new"),
    CREATE_DIRECTORY(null, "to/new");

    private final String source;
    private final String destination;

    Change(String source, String destination) {
      this.source = source;
      this.destination = destination;
    }

    void run(UnderFileSystem store, String run, String fingerprint) {
      StoreDeadline deadline = soon();
      switch (this) {
        case MOVE_FILE, MOVE_EMPTY_FILE, MOVE_DIRECTORY ->
            store.rename(run + source, run + destination, null, deadline);
        case MOVE_SEEN_FILE -> store.rename(run + source, run + destination, fingerprint, deadline);
        case DELETE_FILE, DELETE_DIRECTORY -> store.delete(run + source, null, deadline);
        case DELETE_SEEN_FILE -> store.delete(run + source, fingerprint, deadline);
        case DELETE_TREE, DELETE_FILE_AS_TREE -> store.deleteRecursive(run + source, deadline);
        case CREATE_FILE -> store.createFile(run + destination, UfsAttributes.NONE, deadline);
        case CREATE_DIRECTORY ->
            store.createDirectory(run + destination, UfsAttributes.NONE, deadline);
      }
    }

    boolean mayDelete(String path) {
      return destination == null && (path.equals(source) || path.startsWith(source + "/"));
    }
  }

  /** What becomes of one request. */
  private enum Fault {
    LOST,
    DOUBLED,
    STATUS_500("InternalError"),
    STATUS_502("BadGateway"),
    STATUS_503("ServiceUnavailable"),
    STATUS_504("GatewayTimeout"),
    STATUS_409("ConditionalRequestConflict"),
    STATUS_412("PreconditionFailed"),
    ERROR_IN_200("InternalError");

    private final String code;

    Fault() {
      this("");
    }

    Fault(String code) {
      this.code = code;
    }

    Answer answer(boolean done, Supplier<Answer> store) {
      Answer first = done ? store.get() : null;
      return switch (this) {
        case LOST -> null;
        case DOUBLED -> done ? store.get() : first;
        default ->
            Answer.error(this == ERROR_IN_200 ? 200 : Integer.parseInt(name().substring(7)), code);
      };
    }
  }

  /** The request of a change, counted from 1, that goes wrong; carried out or not. */
  private record Trial(Change change, int request, Fault fault, boolean done) {}

  private record Interference(Trial trial, AtomicInteger requests, Set<Integer> changes) {}

  private final Map<String, Interference> runs = new ConcurrentHashMap<>();
  private final AtomicInteger lastRun = new AtomicInteger();
  private final List<String> lies = Collections.synchronizedList(new ArrayList<>());

  private static StoreDeadline soon() {
    return StoreDeadline.after(Duration.ofSeconds(60));
  }

  @ParameterizedTest
  @CsvSource({"true, 404, on", "true, 412, auto", "false, 404, auto"})
  void noBytesAreLostAndNothingHasChangedIsTrue(boolean kept, int statusOfGone, String believed)
      throws Exception {
    MemoryBucket bucket = new MemoryBucket(kept, statusOfGone);
    ExecutorService pool = Executors.newFixedThreadPool(THREADS);
    try (MemoryS3 server = new MemoryS3(bucket);
        UnderFileSystem store =
            server.open("root", Map.of("s3.conditions", believed, "s3.retries.max", "1"))) {
      server.between(this::pass);
      List<Callable<Void>> trials = new ArrayList<>();
      for (Change change : Change.values()) {
        Interference calm = run(bucket, store, new Trial(change, 0, null, true));
        for (int request = 1; request <= calm.requests().get(); request++) {
          for (Fault fault : Fault.values()) {
            for (boolean done : new boolean[] {true, false}) {
              boolean changes = calm.changes().contains(request);
              // A request that only reads is the same whether it was carried out or not, and has no
              // conditions.
              boolean differs =
                  done ? changes : fault != Fault.DOUBLED && (changes || believed.equals("on"));
              Trial trial = new Trial(change, request, fault, done);
              if (differs) {
                trials.add(() -> {
                  run(bucket, store, trial);
                  return null;
                });
              }
            }
          }
        }
      }
      assertThat(trials).hasSizeGreaterThan(400);
      for (Future<Void> trial : pool.invokeAll(trials)) {
        trial.get();
      }
    } finally {
      pool.shutdownNow();
    }
    assertThat(lies).isEmpty();
  }

  private Answer pass(Request request, Supplier<Answer> store) {
    Matcher run =
        RUN.matcher(request.key() + " " + request.query() + " " + new String(request.body()));
    Interference here = run.find() ? runs.get(run.group()) : null;
    if (here == null) {
      return store.get();
    }
    int number = here.requests().incrementAndGet();
    if (request.changes()) {
      here.changes().add(number);
    }
    return number == here.trial().request()
        ? here.trial().fault().answer(here.trial().done(), store)
        : store.get();
  }

  private Interference run(MemoryBucket bucket, UnderFileSystem store, Trial trial) {
    String run = "run-" + lastRun.incrementAndGet();
    TREE.forEach((path, text) -> bucket.write("root/" + run + "/" + path, text));
    String fingerprint =
        ((StoreLookup.Present) store.status(run + "/d/file", soon())).status().fingerprint();
    NavigableMap<String, String> before = visible(bucket, run);
    Interference interference =
        new Interference(trial, new AtomicInteger(), ConcurrentHashMap.newKeySet());
    runs.put(run, interference);
    UfsException failure = null;
    try {
      trial.change().run(store, run + "/", fingerprint);
    } catch (UfsException e) {
      failure = e;
    }
    runs.remove(run);
    NavigableMap<String, String> after = visible(bucket, run);
    String told =
        trial
            + " ended as "
            + (failure == null ? "done" : failure.kind() + ": " + failure.getMessage());
    check(trial, before, after, failure, told + "\n  left " + after);
    return interference;
  }

  private void check(
      Trial trial,
      NavigableMap<String, String> before,
      NavigableMap<String, String> after,
      UfsException failure,
      String told) {
    Change change = trial.change();
    before.forEach((path, text) -> {
      boolean moved =
          change.source != null
              && change.destination != null
              && (path.equals(change.source) || path.startsWith(change.source + "/"))
              && text.equals(
                  after.get(change.destination + path.substring(change.source.length())));
      if (!path.endsWith("/")
          && !text.equals(after.get(path))
          && !moved
          && !change.mayDelete(path)) {
        lies.add("LOST " + path + ": " + told);
      }
    });
    if (failure != null && failure.kind().changedNothing() && !after.equals(before)) {
      lies.add("CHANGED: " + told);
    }
    if (failure == null && !isDone(change, after)) {
      lies.add("NOT DONE: " + told);
    }
    if (trial.fault() == null && failure != null) {
      lies.add("FAILED: " + told);
    }
  }

  private static boolean isDone(Change change, NavigableMap<String, String> after) {
    boolean gone =
        change.source == null
            || after.keySet().stream()
                .noneMatch(
                    path -> path.equals(change.source) || path.startsWith(change.source + "/"));
    boolean made =
        change.destination == null
            || after.containsKey(change.destination)
            || after.containsKey(change.destination + "/");
    return gone && made;
  }

  /** Files with their contents, and directories, as they show below a run's own. */
  private static NavigableMap<String, String> visible(MemoryBucket bucket, String run) {
    String prefix = "root/" + run + "/";
    NavigableMap<String, String> visible = new TreeMap<>();
    bucket
        .contents(prefix)
        .forEach((key, text) -> {
          String path = key.substring(prefix.length());
          for (int slash = path.indexOf('/'); slash >= 0; slash = path.indexOf('/', slash + 1)) {
            visible.put(path.substring(0, slash + 1), "");
          }
          if (!path.isEmpty() && !path.endsWith("/")) {
            visible.put(path, text);
          }
        });
    return visible;
  }
}
