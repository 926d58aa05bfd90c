package io.cadastre.engines;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** {@code hadoop fs}. */
final class ShellEngine extends HadoopEngine {
  private static final int RACERS = 3;
  private static final int RACES = 5;

  /** In these two lists, {@code @} stands for the job's directory. */
  private static final List<String> SUCCEEDING =
      List.of(
          "-mkdir -p @/a/empty",
          "-put events.csv @/a/one",
          "-touchz @/a/zero",
          "-cp @/a @/b",
          "-put -f events.csv @/b/zero",
          "-mv @/b @/c",
          "-mv @/a/one @/c/empty",
          "-cat @/*/{one,two,zer?}",
          "-tail @/c/zero",
          "-stat %n,%b,%F @/c/one @/a/zero",
          "-ls -C @/c",
          "-find @/c/empty -name o*",
          "-test -d @/a/empty",
          "-rm @/a/zero",
          "-rmdir @/a/empty",
          "-cp @/c @/d",
          "-rm -r @/d");

  private static final List<String> FAILING =
      List.of(
          "-put events.csv @/c/one",
          "-mkdir @/c",
          "-mv @/c/one @/c/zero",
          "-rmdir @/c",
          "-rm @/c",
          "-cat @/missing",
          "-test -e @/d");

  ShellEngine(Manual manual) throws IOException {
    super(manual);
  }

  @Override
  public List<Job> jobs() {
    return List.of(
        new Job("the manual's example", this::example),
        new Job("everyday commands and mistakes", this::commands),
        new Job("concurrent renames to one name have one winner", this::renameRaces)
            .expecting(Collections.nCopies(RACES, "1 winner, whose file it is")),
        new Job("leader kill during -put", this::leaderKill));
  }

  private List<String> example(Place place) throws Exception {
    for (String line : examples("hadoop fs")) {
      run(place, line);
    }
    return BareStores.tree(place.storeUrl());
  }

  private List<String> commands(Place place) throws Exception {
    List<String> results = new ArrayList<>();
    for (String command : SUCCEEDING) {
      results.add(run(place, line(command)));
    }
    for (String command : FAILING) {
      results.add("exit " + exitCode(place, line(command)));
    }
    results.addAll(BareStores.tree(place.storeUrl()));
    return results;
  }

  private List<String> renameRaces(Place place) throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(RACERS);
    try {
      List<String> results = new ArrayList<>();
      for (int race = 0; race < RACES; race++) {
        results.add(renameRace(place, "/" + race, threads));
      }
      return results;
    } finally {
      threads.shutdownNow();
    }
  }

  private String renameRace(Place place, String directory, ExecutorService threads)
      throws Exception {
    CyclicBarrier start = new CyclicBarrier(RACERS);
    List<Callable<Integer>> racers = new ArrayList<>();
    for (int racer = 0; racer < RACERS; racer++) {
      String source = "@" + directory + "/" + racer;
      put(place, source, bytes("racer " + racer));
      racers.add(
          () -> {
            start.await();
            return exitCode(place, line("-mv " + source + " @" + directory + "/commit"));
          });
    }
    List<Integer> codes = new ArrayList<>();
    for (Future<Integer> code : threads.invokeAll(racers)) {
      codes.add(code.get());
    }
    List<String> stored = BareStores.tree(place.storeUrl() + directory);
    boolean whole = stored.size() == RACERS && stored.contains("commit=racer " + codes.indexOf(0));
    return Collections.frequency(codes, 0) + " winner, " + (whole ? "whose file it is" : stored);
  }

  private List<String> leaderKill(Place place) throws Exception {
    InputStream kill =
        new InputStream() {
          @Override
          public int read() {
            place.killLeader().run();
            return -1;
          }
        };
    List<InputStream> parts = List.of(bytes("before the kill, "), kill, bytes("after the kill"));
    put(place, "@/file", new SequenceInputStream(Collections.enumeration(parts)));
    return List.of(run(place, line("-cat @/*")), BareStores.tree(place.storeUrl()).toString());
  }

  private void put(Place place, String target, InputStream content) throws Exception {
    run(place, line("-mkdir -p " + target.substring(0, target.lastIndexOf('/'))));
    InputStream in = System.in;
    System.setIn(content);
    try {
      run(place, line("-put - " + target));
    } finally {
      System.setIn(in);
    }
  }

  private static InputStream bytes(String text) {
    return new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8));
  }

  private static String line(String command) {
    return "hadoop fs " + command.replace("@", Manual.EXAMPLE_MOUNT);
  }
}
