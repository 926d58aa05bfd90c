package io.cadastre.bench.compare;

import io.cadastre.bench.compare.Request.Kind;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongFunction;
import java.util.stream.IntStream;

/**
 * Chooses the paths of each load. Reads pick from the lake at random. Creates add new files to its
 * partitions, and the setattrs, renames and deletes that follow work on the files of the latest
 * create. For one thread, and one load at a time.
 */
final class Traffic {
  private static final long UNLIMITED = Long.MAX_VALUE;

  private final Lake lake;
  private final String[] files;
  private long firstCreated;
  private Load creates;
  private Load renames;
  private long firstDirectory;
  private Load mkdirs;

  Traffic(Lake lake) {
    this.lake = lake;
    this.files = IntStream.range(0, lake.files()).mapToObj(lake::file).toArray(String[]::new);
    this.firstCreated = lake.files();
  }

  Load load(Workload workload, Duration time) {
    Kind kind = workload.kind();
    if (kind == Kind.CREATE) {
      firstCreated += sent(creates);
      renames = null;
    } else if (kind == Kind.MKDIR) {
      firstDirectory += sent(mkdirs);
    }
    long created = sent(creates);
    long limit = kind == Kind.RENAME || kind == Kind.DELETE ? created : UNLIMITED;
    String root = workload.place().root();
    LongFunction<String> paths = paths(kind, created);
    // Each pass over the files sets another mode, so that every setattr changes its file.
    LongFunction<Request> requests =
        kind == Kind.SETATTR
            ? n -> new Request(kind, root + paths.apply(n), 0600 + (int) (n / created % 8))
            : n -> new Request(kind, root + paths.apply(n));
    Load load = new Load(workload.callers(), time, limit, requests);
    switch (kind) {
      case CREATE -> creates = load;
      case MKDIR -> mkdirs = load;
      case RENAME -> renames = load;
      default -> {}
    }
    return load;
  }

  private LongFunction<String> paths(Kind kind, long created) {
    long first = kind == Kind.MKDIR ? firstDirectory : firstCreated;
    long renamed = sent(renames);
    return switch (kind) {
      case STAT -> n -> files[random(files.length)];
      case ABSENT -> n -> lake.partition(random(lake.partitions())) + "/_SUCCESS";
      case LIST -> n -> lake.partition(random(lake.partitions()));
      case MKDIR -> n -> lake.partition(first + n) + "/attempt_202601010000_m_" + (first + n);
      case CREATE, RENAME -> n -> lake.file(first + n);
      case SETATTR -> n -> lake.file(first + n % created);
      case DELETE ->
          n -> n < renamed ? Request.renamed(lake.file(first + n)) : lake.file(first + n);
    };
  }

  private static int random(int bound) {
    return ThreadLocalRandom.current().nextInt(bound);
  }

  private static long sent(Load load) {
    return load == null ? 0 : load.sent();
  }
}
