package io.cadastre.server.model;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.LoadOptions;
import io.cadastre.client.Page;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.FilePaths;
import io.cadastre.core.api.proto.LoadType;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.server.model.Invariants.Invariant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Reads one directory of a bucket by prefix, limit, page and name, between the rewrites of another
 * program and the batches of a client. A {@link DirectoryHistory} judges each whole listing. A
 * file's size is its version.
 */
final class PartialReads {
  private static final int STEPS = 14;

  /** Longer than a request and its response. */
  private static final long QUIET_NANOS = MILLISECONDS.toNanos(300);

  /**
   * @param names the names that the directory can have
   */
  record Scale(int names, int pageKeys) {
    /** Only a directory of more than a full page is listed in windows once it has a mark. */
    static Scale draw(Dice dice) {
      return dice.chance(20) ? new Scale(6_000, 1_000) : new Scale(40, dice.oneOf(2, 3));
    }
  }

  private final World world;
  private final Dice dice;
  private final RandomFaults faults;
  private final BucketEndpoint endpoint;
  private final String directory;
  private final String mountPrefix;
  private final String keyPrefix;
  private final Scale scale;
  private final DirectoryHistory history = new DirectoryHistory();
  private long version;

  /** A load of a listed directory only adds entries, as the manual says. */
  private boolean mayBeListed;

  PartialReads(
      World world,
      Dice dice,
      RandomFaults faults,
      BucketEndpoint endpoint,
      String prefix,
      Scale scale,
      boolean sampled) {
    this.world = world;
    this.dice = dice;
    this.faults = faults;
    this.endpoint = endpoint;
    // The leases of an earlier round stay at their paths.
    this.directory = PartsRun.MOUNT + "/" + prefix.replace("/", "");
    this.mountPrefix = prefix;
    this.keyPrefix = prefix + prefix;
    this.scale = scale;
    this.mayBeListed = sampled;
  }

  void run() {
    changeOutside(0, 70);
    // A directory is listed whole after a few steps, so only short rounds often end without that.
    for (int left = dice.oneOf(1, 2, STEPS, STEPS); left > 0; left--) {
      switch (dice.below(13)) {
        case 0, 1 -> changeOutside(dice.oneOf(10, 40, 100), dice.oneOf(10, 50));
        case 2 -> changeOutside(dice.oneOf(30, 70), 0);
        case 3, 4 -> listPart();
        case 5 -> listPages();
        case 6 -> lookUp();
        case 7 -> load();
        case 8 -> changeInBatch();
        case 9 -> pause();
        case 10 -> listBesideLoad();
        default -> listWhole();
      }
    }
    switch (dice.below(5)) {
      case 0 -> removeDirectory();
      case 3 -> emptyMount();
      case 1, 2 -> changeOutside(40, 50);
      default -> {}
    }
    listWhole();
  }

  private void removeDirectory() {
    endpoint.awaitQuiet(QUIET_NANOS);
    world.history.note("remove the directory");
    List.copyOf(endpoint.bucket.objects(keyPrefix).keySet()).forEach(endpoint.bucket::remove);
    history.changed(Map.of());
  }

  /** Another program removes every key of the mount. */
  private void emptyMount() {
    removeDirectory();
    endpoint.bucket.remove(mountPrefix + "kept");
    ListOptions exact = options(LoadType.ONCE, 0).withRecursive(dice.chance(50));
    try (ListStream pages = world.client.list(PartsRun.MOUNT, exact)) {
      pages.forEachRemaining(page ->
          world.invariants.check(
              Invariant.ONE_STATE,
              page.entries().stream().allMatch(entry -> entry.getKind() == InodeKind.DIRECTORY)
                  && page.served().staleReason().isEmpty(),
              "the emptied mount lists " + page.entries()));
    }
  }

  private static String name(int number) {
    return String.format(Locale.ROOT, "f%04d", number);
  }

  private String anyName() {
    return name(dice.below(scale.names()));
  }

  /** Waits for a running sample first, which would otherwise see a part of the change. */
  private void changeOutside(int percentRemoved, int percentWritten) {
    endpoint.awaitQuiet(QUIET_NANOS);
    world.history.note("remove " + percentRemoved + "%, write " + percentWritten + "%");
    Map<String, Long> state = new TreeMap<>(history.current());
    version++;
    for (int number = 0; number < scale.names(); number++) {
      String name = name(number);
      // The first name stays, and so does the directory.
      if (number == 0 || dice.chance(percentWritten)) {
        write(state, name);
      } else if (state.containsKey(name) && dice.chance(percentRemoved)) {
        endpoint.bucket.remove(keyPrefix + name);
        state.remove(name);
      }
    }
    history.changed(state);
  }

  private void write(Map<String, Long> state, String name) {
    endpoint.bucket.write(keyPrefix + name, new byte[(int) version]);
    state.put(name, version);
  }

  private static ListOptions options(LoadType type, long interval) {
    return ListOptions.DEFAULT.withRead(
        ReadOptions.DEFAULT.withLoadType(type).withSyncIntervalMillis(interval));
  }

  private void listPart() {
    ListOptions options = options(LoadType.ONCE, dice.oneOf(-1L, -1L, 0L));
    int limit = dice.between(1, scale.names() / 10);
    if (dice.chance(50)) {
      mayBeListed |= history.current().size() <= limit + 2 * scale.pageKeys();
      list(options.withLimit(limit));
    } else {
      mayBeListed = true;
      list(
          dice.chance(50)
              ? options.withPrefix(anyName().substring(0, 4))
              : options.withStartAfter(directory + "/" + anyName()).withLimit(limit));
    }
  }

  private void listPages() {
    mayBeListed = true;
    int limit = scale.names() / dice.oneOf(8, 13);
    ListOptions first = options(dice.oneOf(LoadType.ONCE, LoadType.NEVER), 0).withLimit(limit);
    TreeMap<String, Long> shown = new TreeMap<>();
    Map<String, Long> page = list(first);
    while (page.size() == limit) {
      shown.putAll(page);
      page = list(first.withStartAfter(directory + "/" + shown.lastKey()));
    }
    shown.putAll(page);
    world.invariants.check(
        Invariant.ONE_STATE,
        shown.equals(history.current()),
        "pages at interval 0 show " + text(shown) + " instead of " + text(history.current()));
  }

  private void listWhole() {
    mayBeListed = true;
    Map<String, Long> shown = list(options(LoadType.ONCE, -1).withRecursive(dice.chance(25)));
    world.invariants.check(
        Invariant.ONE_STATE,
        history.explains(shown),
        "the listing has " + text(shown) + ", and the store " + text(history.current()));
  }

  private String text(Map<String, Long> state) {
    return state.size() > 50 ? state.size() + " files" : new TreeMap<>(state).toString();
  }

  private Map<String, Long> list(ListOptions options) {
    world.history.note("list " + options);
    Map<String, Long> shown = new TreeMap<>();
    try (ListStream pages = world.client.list(directory, options)) {
      while (pages.hasNext()) {
        Page page = pages.next();
        page.entries().forEach(entry -> shown.put(entry.getName(), entry.getSize()));
      }
    } catch (MetadataException e) {
      if (e.code() != ErrorCode.NOT_FOUND || !history.current().isEmpty()) {
        throw e;
      }
    }
    world.history.note("   " + text(shown));
    return shown;
  }

  private void lookUp() {
    for (int left = dice.between(1, 30); left > 0; left--) {
      String name = anyName();
      world.history.note("look up " + name);
      history.touched(List.of(name));
      world.client.exists(directory + "/" + name, ReadOptions.DEFAULT.withSyncIntervalMillis(0));
    }
  }

  private void load() {
    if (!mayBeListed) {
      mayBeListed = true;
      world.history.note("load");
      world.client.loadMetadata(
          directory, LoadOptions.DEFAULT.withRecursive(dice.chance(50)), progress -> {});
    }
  }

  /** A background load writes its creates page by page, and its deletes at its end. */
  private void listBesideLoad() {
    listWhole();
    changeOutside(dice.oneOf(5, 10), 50);
    world.history.note("start a forced load");
    LoadOptions forced = LoadOptions.DEFAULT.withRecursive(true).withForce(true);
    long task = world.client.startLoad(directory, forced).value().getTaskId();
    do {
      listWhole();
    } while (world.client.listTasks(task, 0).value().getTasks(0).getEndedMillis() == 0);
  }

  /** Uploads some files and commits or abandons them, and may then delete them. */
  private void changeInBatch() {
    // The reads that check leases may list the directory.
    mayBeListed = true;
    List<String> names =
        IntStream.range(0, 4)
            .mapToObj(unused -> name(dice.between(1, scale.names() - 1)))
            .distinct()
            .toList();
    FilePaths.Builder paths = FilePaths.newBuilder();
    names.forEach(name -> paths.addPaths(directory + "/" + name));
    history.leased(names);
    if (!call("begin " + names, CallRequest.newBuilder().setBeginUploads(paths))) {
      return;
    }
    Map<String, Long> state = new TreeMap<>(history.current());
    version++;
    names.forEach(name -> write(state, name));
    history.changed(state);
    if (dice.chance(60)
        && call("commit", CallRequest.newBuilder().setCommitUploads(paths))
        && dice.chance(50)
        && call("delete", CallRequest.newBuilder().setDeleteFiles(paths))) {
      names.forEach(state::remove);
      history.changed(state);
    }
  }

  private boolean call(String what, CallRequest.Builder request) {
    OwnCalls.Answer answer = world.own.settle(world.own.identified(request));
    world.history.note(what + ": " + answer.text());
    return answer.refusal().isEmpty();
  }

  /** Gives the samples time to run, or ends the leader's term. */
  private void pause() {
    faults.sleepUpTo(3_000);
    if (dice.chance(30)) {
      faults.failOver();
      faults.heal();
    }
  }
}
