package io.cadastre.engines;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.LocalFileSystem;
import org.apache.hadoop.fs.Path;

/** {@code hadoop distcp}, on MapReduce's local job runner. */
final class DistCpEngine extends HadoopEngine {
  private static final String FATAL_NAME = "kills-the-leader";

  DistCpEngine(Manual manual) throws IOException {
    super(manual);
  }

  @Override
  public List<Job> jobs() {
    return List.of(
        new Job("the manual's -delete after changes in the store", this::deleteAfterOutsideChanges),
        new Job("leader kill during an atomic copy", this::leaderKill));
  }

  /** With a stale listing of the source, {@code -delete} would remove the good copy of "new". */
  private List<String> deleteAfterOutsideChanges(Place place) throws Exception {
    String store = place.storeUrl();
    for (String name : List.of("kept", "d/changed", "d/removed")) {
      BareStores.write(store + "/raw/" + name, name);
    }
    runExample(place);
    List<String> first = BareStores.tree(store + "/copy");
    // The cluster now knows both trees. Listing them also loads whatever distcp did not list.
    run(place, "hadoop fs -ls -R cadastre:///lake");
    BareStores.write(store + "/raw/d/new", "new");
    BareStores.write(store + "/copy/d/new", "new");
    BareStores.write(store + "/raw/d/changed", "changed in the store");
    BareStores.delete(store + "/raw/d/removed");
    BareStores.write(store + "/copy/extra", "not in the source");
    runExample(place);
    return List.of(first.toString(), BareStores.tree(store).toString());
  }

  private void runExample(Place place) throws Exception {
    for (String line : examples("hadoop distcp")) {
      run(place, line);
    }
  }

  private List<String> leaderKill(Place place) throws Exception {
    String source = Files.createTempDirectory("source").toUri().toString();
    for (String name : List.of("a", FATAL_NAME, "z/z")) {
      BareStores.write(source + name, name);
    }
    KillingSource.killLeader = place.killLeader();
    run(place, "hadoop fs -mkdir -p cadastre:///lake");
    run(
        place,
        "hadoop distcp -Dfs.file.impl.disable.cache=true -Dfs.file.impl=%s -atomic %s %s/copy"
            .formatted(KillingSource.class.getName(), source, Manual.EXAMPLE_MOUNT));
    return BareStores.tree(place.storeUrl());
  }

  /** Kills the leader when distcp opens one source file. Its copy is open for writing by then. */
  public static final class KillingSource extends LocalFileSystem {
    private static volatile Runnable killLeader;

    @Override
    public FSDataInputStream open(Path path, int bufferSize) throws IOException {
      if (path.getName().equals(FATAL_NAME)) {
        killLeader.run();
      }
      return super.open(path, bufferSize);
    }
  }
}
