package io.cadastre.server.model;

import io.cadastre.client.CompleteOptions;
import io.cadastre.client.DeleteOptions;
import io.cadastre.client.DirectoryOptions;
import io.cadastre.client.FileOptions;
import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.ReadOptions;
import io.cadastre.server.model.Invariants.Invariant;
import io.cadastre.ufs.s3.MemoryBucket;
import io.cadastre.ufs.spi.UfsPath;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * Uploads files into new directories of a bucket, between mkdirs, aborts, deletes, renames, syncs,
 * failovers and the deletes of another program. After each step, the bucket must have exactly the
 * lasting directories, and beside files only the markers of those that a user has made. The
 * namespace must also have the parents of open uploads.
 */
final class NewPartitions {
  private static final int STEPS = 40;
  private static final List<String> DIRECTORIES =
      List.of("t", "t/a", "t/a/x", "t/b", "t/b-c", "t/d=1", "u/a");
  private static final List<String> NAMES = List.of("0.f", "1.f", "2.f");

  private enum Upload {
    EXCLUSIVE,
    OVERWRITING,
    BATCH
  }

  private final World world;
  private final Dice dice;
  private final RandomFaults faults;
  private final MemoryBucket bucket;
  private final String prefix;
  private final Set<String> files = new TreeSet<>();

  /** The directories that were asked for, or have had a file. */
  private final Set<String> lasting = new TreeSet<>();

  /** The directories that a user has made, which outlast their files. */
  private final Set<String> made = new TreeSet<>();

  private final Map<String, Upload> open = new TreeMap<>();

  NewPartitions(World world, Dice dice, RandomFaults faults, MemoryBucket bucket, String prefix) {
    this.world = world;
    this.dice = dice;
    this.faults = faults;
    this.bucket = bucket;
    this.prefix = prefix;
  }

  void run() {
    files.add("kept");
    for (int step = 0; step < STEPS; step++) {
      switch (dice.below(18)) {
        case 0, 1 -> mkdir(dice.from(DIRECTORIES));
        case 2, 3, 4, 5 -> begin();
        case 6, 7, 8, 9 -> anyOf(open.keySet()).forEach(this::commit);
        case 10 -> anyOf(open.keySet()).forEach(this::abort);
        case 11, 12 -> emptyDirectory();
        case 13 -> anyOf(files).stream().filter(file -> file.contains("/")).forEach(this::rename);
        case 14 -> anyOf(lasting).forEach(this::deleteTree);
        case 15, 16 -> anyOf(files).forEach(this::deleteOutside);
        default -> failOver();
      }
      checkBucket();
      if (dice.chance(50)) {
        checkNamespace();
      }
    }
    List.copyOf(open.keySet()).forEach(this::abort);
    checkNamespace();
  }

  private List<String> anyOf(Set<String> paths) {
    return paths.isEmpty() ? List.of() : List.of(dice.from(List.copyOf(paths)));
  }

  private static String at(String path) {
    return PartsRun.MOUNT + "/" + path;
  }

  private static Set<String> ancestors(Collection<String> paths) {
    Set<String> above = new TreeSet<>();
    for (String path : paths) {
      for (int slash = path.indexOf('/'); slash >= 0; slash = path.indexOf('/', slash + 1)) {
        above.add(path.substring(0, slash));
      }
    }
    return above;
  }

  private Set<String> directories() {
    Set<String> all = ancestors(open.keySet());
    all.addAll(lasting);
    return all;
  }

  private void add(String file) {
    files.add(file);
    lasting.addAll(ancestors(List.of(file)));
  }

  private void mkdir(String directory) {
    world.history.note("mkdir " + directory);
    boolean hadMarker = keys().contains(directory + "/");
    world.client.createDirectory(at(directory), DirectoryOptions.DEFAULT.withParents(true));
    // An existing directory gets a marker only while an upload is open below it.
    boolean marked = !hadMarker && keys().contains(directory + "/");
    if (!directory.contains("=") && (marked || !lasting.contains(directory))) {
      made.add(directory);
    }
    lasting.addAll(ancestors(List.of(directory + "/")));
  }

  private void begin() {
    String file = dice.from(DIRECTORIES) + "/" + dice.from(NAMES);
    Upload kind = dice.from(List.of(Upload.values()));
    if (open.containsKey(file) || (kind == Upload.EXCLUSIVE && files.contains(file))) {
      return;
    }
    world.history.note("begin " + kind + " " + file);
    if (kind == Upload.BATCH) {
      world.client.beginUploads(List.of(at(file)));
    } else {
      world.client.createFile(
          at(file),
          FileOptions.DEFAULT.withParents(true).withOverwrite(kind == Upload.OVERWRITING));
    }
    open.put(file, kind);
  }

  private void commit(String file) {
    world.history.note("commit " + file);
    bucket.write(prefix + file, "bytes");
    add(file);
    if (dice.chance(25)) {
      checkNamespace();
    }
    Upload kind = open.remove(file);
    if (kind == Upload.BATCH) {
      world.client.commitUploads(List.of(at(file)));
    } else {
      world.client.completeFile(
          at(file), CompleteOptions.DEFAULT.withOverwrite(kind == Upload.OVERWRITING));
    }
  }

  private void abort(String file) {
    world.history.note("abort " + file);
    if (open.remove(file) == Upload.EXCLUSIVE) {
      world.client.delete(at(file), DeleteOptions.DEFAULT.withCadastreOnly(dice.chance(50)));
    } else {
      world.client.abortUpload(at(file));
    }
  }

  /** Deletes or moves most entries of one directory concurrently. */
  private void emptyDirectory() {
    String directory = dice.from(DIRECTORIES) + "/";
    List<CompletableFuture<?>> calls = new ArrayList<>();
    for (String name : NAMES) {
      String file = directory + name;
      if (files.contains(file) && !open.containsKey(file) && dice.chance(85)) {
        files.remove(file);
        boolean moves = dice.chance(30) && files.add(name);
        world.history.note((moves ? "move out " : "delete ") + file);
        calls.add(
            moves
                ? world.client.async().rename(at(file), at(name), false)
                : world.client.async().delete(at(file), DeleteOptions.DEFAULT));
      }
    }
    calls.forEach(CompletableFuture::join);
  }

  private void rename(String file) {
    String target = anyOf(directories()).get(0) + "/" + dice.from(NAMES);
    if (!open.containsKey(file) && !open.containsKey(target) && !files.contains(target)) {
      world.history.note("rename " + file + " to " + target);
      world.client.rename(at(file), at(target), false);
      files.remove(file);
      add(target);
    }
  }

  private void deleteTree(String directory) {
    if (!ancestors(open.keySet()).contains(directory)) {
      world.history.note("delete " + directory + "/");
      world.client.delete(at(directory), DeleteOptions.DEFAULT.withRecursive(true));
      files.removeIf(file -> BucketCall.covers(directory, file));
      lasting.removeIf(other -> BucketCall.covers(directory, other));
      made.retainAll(lasting);
    }
  }

  /** Leaves out the last key above an open upload, whose directory then goes as in the bucket. */
  private void deleteOutside(String file) {
    Set<String> remaining = ancestors(keys().stream().filter(key -> !key.equals(file)).toList());
    Set<String> vanishing = ancestors(List.of(file));
    vanishing.removeAll(remaining);
    if (file.contains("/")
        && !open.containsKey(file)
        && Collections.disjoint(vanishing, ancestors(open.keySet()))) {
      world.history.note("another program deletes " + file);
      bucket.remove(prefix + file);
      files.remove(file);
      lasting.removeAll(vanishing);
      lasting.addAll(made);
      world.client.invalidate(List.of(at("")), true);
      checkNamespace();
      list("", ListOptions.DEFAULT.withRecursive(true));
    }
  }

  private void failOver() {
    if (dice.chance(50)) {
      faults.failOver();
      faults.heal();
    }
  }

  private List<String> keys() {
    return bucket.objects(prefix).keySet().stream()
        .map(key -> key.substring(prefix.length()))
        .toList();
  }

  private void checkBucket() {
    List<String> keys = keys();
    world.invariants.check(
        Invariant.DIRECTORIES,
        ancestors(keys).equals(lasting),
        "the bucket has " + keys + ", and the directories are " + lasting);
    world.invariants.check(
        Invariant.MARKERS,
        ancestors(files).stream()
            .allMatch(directory -> keys.contains(directory + "/") == made.contains(directory)),
        "the bucket has " + keys + ", and users have made " + made);
  }

  /** Reads one directory, which may exist only for an upload, or all of them. */
  private void checkNamespace() {
    ReadOptions read = ReadOptions.DEFAULT.withSyncIntervalMillis(dice.oneOf(-1L, 0L));
    String top = dice.chance(50) ? "" : dice.from(DIRECTORIES);
    boolean recursive = dice.chance(60);
    world.history.note("list '" + top + "', recursive: " + recursive + ", " + read);
    Set<String> expected = directories();
    boolean exists = top.isEmpty() || expected.contains(top);
    if (dice.chance(50) || !exists) {
      world.invariants.check(
          Invariant.DIRECTORIES,
          world.client.exists(at(top), read).value() == exists,
          top + (exists ? " is missing" : " exists"));
    }
    if (exists) {
      expected.addAll(files);
      open.keySet().stream()
          .filter(file -> open.get(file) == Upload.EXCLUSIVE)
          .forEach(expected::add);
      String start = top.isEmpty() ? "" : top + "/";
      expected.removeIf(path ->
          !path.startsWith(start) || (!recursive && path.indexOf('/', start.length()) >= 0));
      Set<String> shown = list(top, ListOptions.DEFAULT.withRecursive(recursive).withRead(read));
      world.invariants.check(
          Invariant.DIRECTORIES,
          shown.equals(expected),
          "the listing has " + shown + " instead of " + expected);
    }
  }

  private Set<String> list(String directory, ListOptions options) {
    Set<String> shown = new TreeSet<>();
    try (ListStream pages = world.client.list(at(directory), options)) {
      pages.forEachRemaining(page ->
          page.entries()
              .forEach(entry ->
                  shown.add(
                      entry.getPath().isEmpty()
                          ? UfsPath.child(directory, entry.getName())
                          : entry.getPath().substring(at("").length()))));
    }
    return shown;
  }
}
