package io.cadastre.server.model;

import io.cadastre.core.api.proto.CountResult;
import io.cadastre.server.model.FreshnessOracle.Read;
import io.cadastre.server.model.FreshnessOracle.Tolerance;
import io.cadastre.server.model.Invariants.Invariant;
import io.cadastre.server.model.SharedStore.Mount;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.ToLongFunction;

/**
 * Judges one read. It passes each part of the response to the oracle of the mount that the part
 * comes from. Paths are relative to the mount that is read.
 */
final class Judgment {
  private final Invariants invariants;
  private final Mount mount;
  private final String top;
  private final String what;
  private final Read read;

  /** A mount at or below the path, unless it was gone before the read began. */
  private final Optional<InnerMount> inner;

  private final Optional<Read> innerRead;

  /**
   * Begins the read.
   *
   * @param tolerances by mount and absolute path
   */
  Judgment(
      Invariants invariants,
      Mount mount,
      Optional<InnerMount> inner,
      String top,
      BiFunction<Mount, String, Tolerance> tolerances,
      String what) {
    this.invariants = invariants;
    this.mount = mount;
    this.top = top;
    this.what = what;
    this.inner = inner.filter(below -> below.isAbove(top));
    this.inner.ifPresent(below -> below.store.collectEvents());
    this.read = begin(mount, top, tolerances);
    this.innerRead = this.inner.map(below -> begin(below.mount(), "", tolerances));
  }

  private static Read begin(
      Mount mount, String top, BiFunction<Mount, String, Tolerance> tolerances) {
    return mount.oracle().beginRead(top, path -> tolerances.apply(mount, mount.resolve(path)));
  }

  /**
   * @param shown the value of each path that the response covers, including the absent ones
   * @param recursive whether the response covers the mounts below the path
   */
  void check(Map<String, StoreValue> shown, boolean recursive) {
    if (inner.isEmpty()) {
      mount.oracle().check(read, shown, path -> true, what);
      return;
    }
    InnerMount below = inner.get();
    mount.oracle().check(read, shown, path -> !below.hides(path) && !below.isAbove(path), what);
    if (hasMetUnmount()) {
      return;
    }
    Map<String, StoreValue> inside = new TreeMap<>();
    if (recursive) {
      TablePaths.ALL.forEach(path -> inside.put(path, StoreValue.ABSENT));
    }
    shown.forEach((path, value) -> {
      if (below.isAbove(path) || path.equals(below.point)) {
        invariants.check(
            Invariant.FRESH, value.isDirectory(), what + " lacks the way to " + below.point);
      }
      if (below.hides(path) && !value.isAbsent()) {
        inside.put(below.relative(path), value);
      }
    });
    String innerWhat = what + ", in " + below.mount().point() + ",";
    below.mount().oracle().check(innerRead.orElseThrow(), inside, path -> true, innerWhat);
  }

  /** Whether an unmount below the path has overlapped the read. */
  boolean hasMetUnmount() {
    return inner.isPresent() && !inner.get().isMounted();
  }

  void check(CountResult count) {
    if (!hasMetUnmount()) {
      checkSum(value -> value.isFile() ? 1 : 0, count.getFiles(), "files");
      checkSum(value -> value.isDirectory() ? 1 : 0, count.getDirectories(), "directories");
      checkSum(StoreValue::size, count.getBytes(), "bytes");
    }
  }

  /** Checks that some choice of valid versions of the paths has this sum of a measure. */
  private void checkSum(ToLongFunction<StoreValue> measure, long sum, String name) {
    BigInteger sums = BigInteger.ONE;
    List<String> paths = TablePaths.subtree(top);
    if (inner.isPresent()) {
      InnerMount below = inner.get();
      long above = paths.stream().filter(below::isAbove).count();
      sums = sums.shiftLeft(Math.toIntExact(above * measure.applyAsLong(StoreValue.DIRECTORY)));
      sums = below.mount().oracle().addSums(sums, innerRead.orElseThrow(), TablePaths.ALL, measure);
      paths = paths.stream().filter(path -> !below.hides(path) && !below.isAbove(path)).toList();
    }
    sums = mount.oracle().addSums(sums, read, paths, measure);
    invariants.check(
        Invariant.FRESH,
        sum >= 0 && sums.testBit(Math.toIntExact(sum)),
        "%s: %s is %d, which no valid versions add up to; their sums range from %d to %d"
            .formatted(what, name, sum, sums.getLowestSetBit(), sums.bitLength() - 1));
  }
}
