package io.cadastre.server.model;

import io.cadastre.client.BucketKeys;
import io.cadastre.client.CallerIdentity;
import io.cadastre.client.KeyQuery;
import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.Page;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.api.proto.KeyPage;
import io.cadastre.core.api.proto.LoadType;
import io.cadastre.core.api.proto.MountEntry;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.server.model.Invariants.Invariant;
import io.cadastre.server.transaction.MetadataExceptions;
import io.cadastre.ufs.spi.UfsPath;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/**
 * Reads one directory of a {@link NamesRun} in every way, and judges the responses by its {@link
 * NamesOracle}. Used by simulated threads.
 */
final class NamesReader {
  private static final ReadOptions ANY_AGE =
      ReadOptions.DEFAULT.withLoadType(LoadType.ONCE).withSyncIntervalMillis(-1);

  private final World world;
  private final Dice dice;
  private final NamesOracle oracle;
  private final String root;
  private final MetadataClient client;
  private final BucketKeys keys;
  private final BucketKeys bobsKeys;

  NamesReader(World world, Dice dice, NamesOracle oracle, String root) {
    this.world = world;
    this.dice = dice;
    this.oracle = oracle;
    this.root = root;
    this.client = world.client.withReadOptions(ANY_AGE);
    MountEntry mount = client.listMounts().value().getMounts(0);
    this.keys = client.keys(mount);
    this.bobsKeys = client.withCaller(new CallerIdentity("bob", List.of())).keys(mount);
  }

  /** Reads beside other actors, where only privacy and errors can be judged. */
  void read(String path) {
    switch (dice.below(5)) {
      case 0 -> status(path);
      case 1 -> list(UfsPath.parent(path), false);
      case 2 -> list(dice.oneOf(root, UfsPath.parent(path)), true);
      case 3 -> join(keys.list(KeyQuery.of(UfsPath.parent(path) + "/").withDelimiter("/")));
      default -> checkSecrets();
    }
  }

  /** Checks everything at rest. The narrow reads come first, because the wide one repairs them. */
  void check(List<String> paths) {
    checkSecrets();
    for (int reads = dice.below(4); reads > 0; reads--) {
      String path = dice.from(paths);
      if (dice.chance(50)) {
        checkEntry(path, status(path));
      } else {
        checkPage(UfsPath.parent(path) + "/", dice.chance(70));
      }
    }
    Listed listed = list(root, true);
    Set<String> all = new TreeSet<>(listed.entries().keySet());
    all.addAll(oracle.entries().keySet());
    all.forEach(path -> checkEntry(path, Optional.ofNullable(listed.entries().get(path))));
    world.invariants.check(
        Invariant.SKIPPED,
        listed.hasSkipped() == oracle.hasSkipped(),
        "reported: " + listed.hasSkipped() + ", keys: " + oracle.page(root + "/", false));
    checkPage(UfsPath.parent(dice.from(paths)) + "/", dice.chance(70));
    checkSecrets();
    world.invariants.check(
        Invariant.PRIVATE, !isDenied(bobsKeys.checkRead(root + "/public")), "bob can read nothing");
  }

  private void checkEntry(String path, Optional<FileStatus> shown) {
    Optional<Long> size =
        shown.map(
            one -> one.getKind() == InodeKind.DIRECTORY ? NamesOracle.DIRECTORY : one.getSize());
    world.invariants.check(
        Invariant.NAMES,
        oracle.allows(path, size),
        path + " is shown as " + size + ", but the entries are " + oracle.entries());
    if (shown.isPresent() && oracle.secrets().containsKey(path)) {
      world.invariants.check(
          Invariant.PRIVATE,
          shown.get().getOwner().equals(NamesRun.OWNER) && (shown.get().getMode() & 077) == 0,
          path + " has lost its permissions");
    }
  }

  private void checkPage(String prefix, boolean delimited) {
    KeyPage page = join(keys.list(KeyQuery.of(prefix).withDelimiter(delimited ? "/" : "")));
    Set<String> shown = new TreeSet<>(page.getCommonPrefixesList());
    page.getObjectsList().forEach(object -> shown.add(object.getKey()));
    world.history.note("page " + prefix + ": " + page.getOutcome() + " " + shown);
    world.invariants.check(
        Invariant.NAMES,
        page.getOutcome() != KeyPage.Outcome.SERVED || shown.equals(oracle.page(prefix, delimited)),
        "the page "
            + prefix
            + " has "
            + shown
            + ", and the bucket "
            + oracle.page(prefix, delimited));
  }

  private void checkSecrets() {
    oracle
        .secrets()
        .forEach((path, directory) -> {
          checkDenied("read", path, bobsKeys.checkRead(directory ? path + "/f" : path));
          if (directory) {
            checkDenied("list", path, bobsKeys.list(KeyQuery.of(path + "/")));
            checkDenied(
                "list around",
                path,
                bobsKeys.checkListed(KeyQuery.of(root + "/"), Optional.empty()));
          }
        });
  }

  private void checkDenied(String action, String path, CompletableFuture<?> call) {
    world.invariants.check(
        Invariant.PRIVATE,
        isDenied(call) || !oracle.secrets().containsKey(path),
        "bob may " + action + " " + path);
  }

  private static boolean isDenied(CompletableFuture<?> call) {
    try {
      join(call);
      return false;
    } catch (MetadataException e) {
      if (e.code() != ErrorCode.PERMISSION_DENIED) {
        throw e;
      }
      return true;
    }
  }

  private static <T> T join(CompletableFuture<T> call) {
    try {
      return call.join();
    } catch (CompletionException e) {
      throw MetadataExceptions.unwrap(e);
    }
  }

  private Optional<FileStatus> status(String path) {
    Optional<FileStatus> status = unlessAbsent(() -> client.getStatus(NamesRun.at(path)).value());
    world.history.note("status " + path + ": " + status.map(FileStatus::getSize));
    return status;
  }

  private record Listed(Map<String, FileStatus> entries, boolean hasSkipped) {}

  private Listed list(String path, boolean recursive) {
    world.history.note("list " + path + (recursive ? " recursively" : ""));
    Listed listed = unlessAbsent(() -> pages(path, recursive)).orElse(new Listed(Map.of(), false));
    world.history.note("list " + path + ": " + listed.entries().keySet());
    return listed;
  }

  private Listed pages(String path, boolean recursive) {
    Map<String, FileStatus> entries = new TreeMap<>();
    boolean hasSkipped = false;
    ListOptions options = ListOptions.DEFAULT.withRead(ANY_AGE).withRecursive(recursive);
    try (ListStream pages = client.list(NamesRun.at(path), options)) {
      while (pages.hasNext()) {
        Page page = pages.next();
        hasSkipped |= page.served().skippedEntries() > 0;
        for (FileStatus entry : page.entries()) {
          entries.put(
              entry.getPath().isEmpty()
                  ? UfsPath.child(path, entry.getName())
                  : entry.getPath().substring(NamesRun.at("").length()),
              entry);
        }
      }
    }
    return new Listed(entries, hasSkipped);
  }

  private static <T> Optional<T> unlessAbsent(Supplier<T> read) {
    try {
      return Optional.of(read.get());
    } catch (MetadataException e) {
      if (e.code() != ErrorCode.NOT_FOUND && e.code() != ErrorCode.NOT_A_DIRECTORY) {
        throw e;
      }
      return Optional.empty();
    }
  }
}
