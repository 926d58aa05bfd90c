package io.cadastre.server.model;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.cadastre.client.Answer;
import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.LoadOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.Page;
import io.cadastre.client.ReadOptions;
import io.cadastre.client.Served;
import io.cadastre.core.api.proto.CountResult;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.api.proto.LoadType;
import io.cadastre.core.config.ReadFrom;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.server.model.FreshnessOracle.Tolerance;
import io.cadastre.server.model.Invariants.Invariant;
import io.cadastre.server.model.SharedStore.Mount;
import io.cadastre.ufs.spi.UfsPath;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;

/**
 * Reads the mounts of a {@link SharedStore}, and passes each response to the mount's oracle. Used
 * by several simulated threads.
 */
final class MountReader {
  /**
   * In place of an interval: the read has no options of its own, so path policies or the default
   * decide.
   */
  static final long BY_POLICY = -2;

  /** In place of an interval: the read joins the scope that all readers share, or begins one. */
  static final long IN_SCOPE = -3;

  /** Marks have whole milliseconds. */
  private static final long ROUNDING_NANOS = MILLISECONDS.toNanos(2);

  enum Request {
    STAT,
    LIST,
    LIST_RECURSIVE,
    COUNT,
    /** A listing with a start and a limit, or with a prefix. */
    WINDOW
  }

  private final World world;
  private final SharedStore store;
  private final Dice dice;
  private final SimulatedCluster.Clocks clocks;
  private final long storeFaultsBefore;
  private boolean faults;
  private boolean longRename;
  private int reads;
  private Scope scope;

  private record Scope(String id, long beginNanos) {}

  MountReader(World world, SharedStore store, Dice dice, SimulatedCluster.Clocks clocks) {
    this.world = world;
    this.store = store;
    this.dice = dice;
    this.clocks = clocks;
    this.storeFaultsBefore = world.storeFaults.injected();
  }

  /** From now on, a read may fail because the cluster is unavailable. */
  void expectFaults() {
    faults = true;
  }

  /** While this is set, a read may refuse to show what the rename keeps it from loading. */
  void expectLongRename(boolean expected) {
    longRename = expected;
  }

  /** Performs one random read, sometimes after waiting for the peer cluster. */
  void act(Mount mount, long intervalMillis) {
    if (dice.chance(20)) {
      awaitPeer(mount);
    }
    if (dice.chance(3)) {
      load(mount);
    }
    if (((intervalMillis > 0 || intervalMillis == IN_SCOPE) && dice.chance(40))
        || (intervalMillis == BY_POLICY && dice.chance(10))) {
      walk(mount, intervalMillis);
      return;
    }
    Request request =
        dice.oneOf(
            Request.STAT,
            Request.LIST,
            Request.LIST_RECURSIVE,
            dice.oneOf(Request.WINDOW, dice.oneOf(Request.values())));
    String path =
        request == Request.STAT && dice.chance(70)
            ? store.paths.file()
            : dice.chance(intervalMillis == BY_POLICY ? 25 : 5) ? "" : store.paths.directory();
    read(mount, request, path, intervalMillis);
  }

  /** Lists neighboring directories in order, as a query does, so that the leader reads ahead. */
  private void walk(Mount mount, long intervalMillis) {
    Request request = dice.oneOf(Request.LIST, Request.LIST_RECURSIVE);
    for (String sibling : TablePaths.directories(UfsPath.parent(store.paths.directory()))) {
      read(mount, request, sibling, intervalMillis);
    }
  }

  void awaitPeer(Mount mount) {
    try {
      store.awaitPeer(mount.site());
    } catch (MetadataException e) {
      world.history.note("await in " + mount.site().name() + ": " + e.getMessage());
    }
  }

  /** A load has no response to judge, but it competes with the syncs of reads. */
  private void load(Mount mount) {
    String path = mount.resolve(store.paths.directory());
    LoadOptions options = LoadOptions.DEFAULT.withRecursive(true).withForce(dice.chance(60));
    world.history.note("load " + path + (options.force() ? ", forced" : ""));
    try {
      mount.site().client().loadMetadata(path, options, progress -> {});
      world.history.note("load " + path + " is done");
    } catch (MetadataException e) {
      world.history.note("load " + path + ": " + e.getMessage());
    }
  }

  /**
   * Reads a path, or the parent of an inner mount that hides it.
   *
   * @return the value of each path that the response covers; empty for a count, an error, or a
   *     response with a stale reason
   */
  Optional<Map<String, StoreValue>> read(
      Mount mount, Request request, String path, long intervalMillis) {
    Optional<InnerMount> inner = store.innerMountOf(mount);
    if (inner.isPresent() && inner.get().hides(path)) {
      return read(mount, request, UfsPath.parent(inner.get().point), intervalMillis);
    }
    if (intervalMillis == IN_SCOPE && (scope == null || dice.chance(10))) {
      scope = new Scope(reads + "-" + world.scheduler.now(), world.scheduler.now());
    }
    Scope own = scope;
    ReadOptions read =
        intervalMillis == IN_SCOPE
            ? ReadOptions.DEFAULT.withLoadType(LoadType.ONCE).withScope(own.id())
            : options(intervalMillis);
    String what =
        "read "
            + ++reads
            + ", "
            + request
            + " "
            + mount.resolve(path)
            + (intervalMillis == IN_SCOPE
                ? " in scope " + own.id()
                : intervalMillis == BY_POLICY ? " by policy" : " at interval " + intervalMillis);
    // Retries would hide an error that other clients report.
    MetadataClient client =
        mount
            .site()
            .client()
            .withReadFrom(dice.oneOf(ReadFrom.values()))
            .withRetries(faults && dice.chance(50))
            .withReadOptions(read);
    store.collectEvents();
    world.history.note(what);
    BiFunction<Mount, String, Tolerance> tolerances =
        intervalMillis == IN_SCOPE ? tolerances(own) : tolerances(mount, intervalMillis);
    Judgment judgment = new Judgment(world.invariants, mount, inner, path, tolerances, what);
    Map<String, StoreValue> shown = new TreeMap<>();
    covered(request, path).forEach(covered -> shown.put(covered, StoreValue.ABSENT));
    try {
      boolean judged =
          switch (request) {
            case STAT -> stat(client, mount, path, shown, what);
            case LIST, LIST_RECURSIVE -> {
              ListOptions options =
                  ListOptions.DEFAULT
                      .withRead(read)
                      .withRecursive(request == Request.LIST_RECURSIVE);
              yield list(client, mount, path, options, shown, what);
            }
            case WINDOW -> window(client, mount, path, read, shown, what);
            case COUNT -> {
              count(client, mount, path, judgment, what);
              yield false;
            }
          };
      if (judged) {
        judgment.check(shown, request == Request.LIST_RECURSIVE);
        return Optional.of(shown);
      }
    } catch (MetadataException e) {
      world.history.note(what + ": " + e.code() + " " + e.getMessage());
      boolean absent = e.code() == ErrorCode.NOT_FOUND || e.code() == ErrorCode.NOT_A_DIRECTORY;
      world.invariants.check(
          Invariant.AVAILABLE,
          absent || mayFail(e.code(), judgment),
          what + ": " + e.code() + " " + e.getMessage());
      if (absent) {
        judgment.check(Map.of(path, StoreValue.ABSENT), false);
        return Optional.of(Map.of(path, StoreValue.ABSENT));
      }
    }
    return Optional.empty();
  }

  private static ReadOptions options(long intervalMillis) {
    return intervalMillis == BY_POLICY
        ? ReadOptions.DEFAULT
        : ReadOptions.DEFAULT.withLoadType(LoadType.ONCE).withSyncIntervalMillis(intervalMillis);
  }

  /** A scope compares no clocks, so it gets no allowance for their differences or for rounding. */
  private BiFunction<Mount, String, Tolerance> tolerances(Scope scope) {
    Tolerance own = new Tolerance(world.scheduler.now() - scope.beginNanos(), LoadType.ONCE);
    return (on, path) -> own;
  }

  /** The tolerance for each absolute path, of a read that begins now. */
  private BiFunction<Mount, String, Tolerance> tolerances(Mount mount, long intervalMillis) {
    if (intervalMillis != BY_POLICY) {
      Tolerance own = new Tolerance(maxAgeNanos(intervalMillis), LoadType.ONCE);
      return (on, path) -> own;
    }
    PathPolicies policies = mount.site().policies();
    int version = policies.version();
    return (on, path) ->
        policies.statesSince(version).stream()
            .map(state ->
                new Tolerance(
                    maxAgeNanos(state.intervalMillis(on, path)), state.loadType(on, path)))
            .reduce(Tolerance::or)
            .orElseThrow();
  }

  private long maxAgeNanos(long intervalMillis) {
    if (intervalMillis <= 0) {
      return intervalMillis == 0 ? 0 : FreshnessOracle.ANY_AGE;
    }
    return MILLISECONDS.toNanos(intervalMillis)
        + ROUNDING_NANOS
        + clocks.maxDifferenceNanos(world.scheduler.now());
  }

  private static List<String> covered(Request request, String path) {
    return switch (request) {
      case STAT -> List.of(path);
      case LIST, WINDOW -> TablePaths.withChildren(path);
      case LIST_RECURSIVE, COUNT -> TablePaths.subtree(path);
    };
  }

  private boolean mayFail(ErrorCode code, Judgment judgment) {
    boolean lostItsStore = code == ErrorCode.STORE_UNAVAILABLE || code == ErrorCode.BUSY;
    if ((longRename && code == ErrorCode.LOCK_TIMEOUT)
        || (lostItsStore && judgment.hasMetUnmount())) {
      return true;
    }
    return code.fault() == ErrorCode.Fault.STORE
        ? world.storeFaults.injected() > storeFaultsBefore
        : faults && World.isPassing(code);
  }

  private boolean stat(
      MetadataClient client, Mount mount, String path, Map<String, StoreValue> shown, String what) {
    Answer<FileStatus> answer = client.getStatus(mount.resolve(path));
    shown.put(path, StoreValue.of(answer.value()));
    return isJudged(answer.served(), what + ": " + shown.get(path));
  }

  private boolean list(
      MetadataClient client,
      Mount mount,
      String path,
      ListOptions options,
      Map<String, StoreValue> shown,
      String what) {
    Map<String, StoreValue> entries = new TreeMap<>();
    Served served = null;
    try (ListStream pages = client.list(mount.resolve(path), options)) {
      while (pages.hasNext()) {
        Page page = pages.next();
        served = served == null ? page.served() : served;
        page.entries()
            .forEach(entry -> entries.put(pathOf(mount, path, entry), StoreValue.of(entry)));
      }
    }
    // The listing of a file has that file as its only entry.
    shown.put(path, StoreValue.DIRECTORY);
    shown.putAll(entries);
    return isJudged(served, what + ": " + entries);
  }

  /** Leaves only the paths that the response covers. */
  private boolean window(
      MetadataClient client,
      Mount mount,
      String path,
      ReadOptions read,
      Map<String, StoreValue> shown,
      String what) {
    List<String> names =
        TablePaths.withChildren(path).stream()
            .filter(child -> !child.equals(path))
            .map(UfsPath::name)
            .toList();
    String name = names.isEmpty() ? "" : dice.from(names);
    boolean byPrefix = dice.chance(30) && !name.isEmpty();
    ListOptions all = ListOptions.DEFAULT.withRead(read);
    ListOptions options =
        byPrefix
            ? all.withPrefix(name.substring(0, 1))
            : all.withStartAfter(dice.oneOf("", name)).withLimit(dice.below(3));
    Map<String, StoreValue> entries = new TreeMap<>();
    boolean judged =
        list(
            client,
            mount,
            path,
            options,
            entries,
            what
                + " after '"
                + options.startAfter()
                + "' with prefix '"
                + options.prefix()
                + "' and limit "
                + options.limit());
    StoreValue own = entries.remove(path);
    String end =
        options.limit() > 0 && entries.size() == options.limit()
            ? Collections.max(entries.keySet())
            : null;
    shown
        .keySet()
        .removeIf(child ->
            !UfsPath.name(child).startsWith(options.prefix())
                || UfsPath.name(child).compareTo(options.startAfter()) <= 0
                || (end != null && child.compareTo(end) > 0));
    shown.putAll(entries);
    shown.remove(path);
    // The listing of a file can be empty too.
    if (own.isFile()) {
      shown.put(path, own);
    }
    return judged;
  }

  private static String pathOf(Mount mount, String listed, FileStatus entry) {
    if (!entry.getPath().isEmpty()) {
      return entry.getPath().substring(mount.point().length() + 1);
    }
    // No directory has an entry with its own name.
    return entry.getName().equals(UfsPath.name(listed))
        ? listed
        : UfsPath.child(listed, entry.getName());
  }

  private void count(
      MetadataClient client, Mount mount, String path, Judgment judgment, String what) {
    Answer<CountResult> answer = client.count(mount.resolve(path));
    if (isJudged(answer.served(), what + ": " + answer.value().getFiles() + " files")) {
      judgment.check(answer.value());
    }
  }

  /**
   * Only a fault or a long rename may give a response a stale reason, which exempts it from the
   * oracle.
   */
  private boolean isJudged(Served served, String response) {
    String text =
        response
            + " from "
            + served.node()
            + " at "
            + served.stateIndex()
            + " "
            + served.staleReason();
    world.history.note(text);
    world.invariants.check(
        Invariant.AVAILABLE, faults || longRename || served.staleReason().isEmpty(), text);
    return served.staleReason().isEmpty();
  }
}
