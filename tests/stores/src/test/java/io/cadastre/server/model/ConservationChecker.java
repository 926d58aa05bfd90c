package io.cadastre.server.model;

import io.cadastre.server.model.BucketCall.Kind;
import io.cadastre.server.model.Invariants.Invariant;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Judges every change of a bucket when it happens, by what the callers have asked for. A request
 * may remove contents only if its mount has a running call, and that call
 *
 * <ul>
 *   <li>deletes them; a checked delete must find them in the namespace;
 *   <li>renames them, and they have arrived at the destination;
 *   <li>replaces them, with the same request that writes the source's contents; or
 *   <li>has made them as a spare copy: one that has replaced nothing, and for which no rename has
 *       deleted an original.
 * </ul>
 *
 * <p>Each mount runs one call at a time, so the mount of a request identifies its call. Directory
 * markers hold no contents; only the check of a call's outcome considers them. Never blocks.
 */
final class ConservationChecker {
  private static final String DIRECTORY = "directory";

  /** An object. A copy has the same contents, and may have another fingerprint. */
  record Version(String contents, String fingerprint) {}

  enum Outcome {
    DONE,
    FAILED,
    UNKNOWN
  }

  private record Placed(String key, String contents) {}

  private static final class Running {
    final BucketCall call;
    final Map<String, String> treeBefore;

    /** What the bucket has held during the call, except for copies that a rename took back. */
    final Set<Placed> held = new HashSet<>();

    final Map<String, Version> spareCopies = new TreeMap<>();

    /** The keys whose contents the call has deleted or replaced. */
    final Set<String> removed = new TreeSet<>();

    Map<String, String> knownFingerprints = Map.of();

    /** Whether another writer has changed the bucket during the call. */
    boolean disturbed;

    Running(BucketCall call, Map<String, String> treeBefore) {
      this.call = call;
      this.treeBefore = treeBefore;
    }
  }

  private final Invariants invariants;
  private final Map<String, Version> objects = new TreeMap<>();
  private final Map<String, Running> byMount = new HashMap<>();

  /** By key; null for another program. */
  private final Map<String, Running> lastWriters = new HashMap<>();

  ConservationChecker(Invariants invariants) {
    this.invariants = invariants;
  }

  void begin(BucketCall call) {
    Running running = new Running(call, tree());
    objects.forEach((key, version) -> running.held.add(new Placed(key, version.contents())));
    if (byMount.put(call.mount(), running) != null) {
      throw new IllegalStateException("The mount already runs a call: " + call);
    }
  }

  /** Reports the fingerprints that the namespace has for a mount when it sends a delete. */
  void namespaceHas(String mount, Map<String, String> fingerprints) {
    if (byMount.containsKey(mount)) {
      byMount.get(mount).knownFingerprints = fingerprints;
    }
  }

  /** Another program has written an object, or has deleted it if {@code now} is null. */
  void changedOutside(String key, Version now) {
    // The bucket is now the same whether or not a call had removed the old contents, so a master
    // that has lost the response cannot find out.
    byMount.values().forEach(running -> running.removed.remove(key));
    apply(null, key, now);
  }

  /** A mount has written an object, or has deleted it if {@code now} is null. */
  void changedBy(String mount, String key, Version now) {
    Running running = byMount.get(mount);
    if (!key.endsWith("/")) {
      invariants.check(
          Invariant.FINAL_ANSWERS, running != null, mount + " changed " + key + " without a call");
      if (now != null) {
        checkWrite(running, key, now);
      } else if (running.call.hasDestination(key)) {
        checkDeleteAtDestination(running, key);
      } else {
        checkDelete(running, key);
      }
    }
    apply(running, key, now);
  }

  private void apply(Running writer, String key, Version now) {
    objects.compute(key, (unused, old) -> now);
    lastWriters.put(key, writer);
    for (Running running : byMount.values()) {
      running.disturbed |= running != writer;
      if (now != null) {
        running.held.add(new Placed(key, now.contents()));
      }
    }
  }

  private void checkWrite(Running running, String key, Version now) {
    BucketCall call = running.call;
    invariants.check(
        Invariant.CONSERVATION,
        call.hasDestination(key)
            && running.held.contains(new Placed(call.sourceOf(key), now.contents())),
        call + " wrote " + key + ", which is not a copy of its source");
    Version old = objects.get(key);
    if (old == null || isSpare(running, key)) {
      running.spareCopies.put(key, now);
    } else if (!old.contents().equals(now.contents())) {
      invariants.check(Invariant.CONSERVATION, mayReplace(call, key), call + " overwrote " + key);
      running.removed.add(key);
    }
  }

  private void checkDeleteAtDestination(Running running, String key) {
    invariants.check(
        mayReplace(running.call, key) ? Invariant.REPLACEMENT : Invariant.CONSERVATION,
        isSpare(running, key),
        running.call + " deleted " + key + ", which is not a spare copy of its own");
    Placed copy = new Placed(key, running.spareCopies.remove(key).contents());
    byMount.values().forEach(any -> any.held.remove(copy));
  }

  private void checkDelete(Running running, String key) {
    BucketCall call = running.call;
    Version old = objects.get(key);
    String what = call + " deleted " + key;
    invariants.check(
        Invariant.CONSERVATION,
        call.kind() == Kind.DELETE ? key.equals(call.path()) : call.hasSource(key),
        what);
    if (call.renames()) {
      // If another writer has removed the copy since, that writer asked for the loss.
      String copy = call.destinationOf(key);
      invariants.check(
          mayReplace(call, copy) ? Invariant.REPLACEMENT : Invariant.CONSERVATION,
          running.held.contains(new Placed(copy, old.contents())),
          what + ", whose contents have not arrived");
      for (Running any : byMount.values()) {
        any.spareCopies.computeIfPresent(
            copy, (unused, spare) -> spare.contents().equals(old.contents()) ? null : spare);
      }
    } else if (call.kind() == Kind.DELETE_CHECKED) {
      String known = running.knownFingerprints.get(key);
      invariants.check(
          Invariant.COMPARED,
          old.fingerprint().equals(known),
          what + ", which is " + old.fingerprint() + "; the namespace has " + known);
    }
    running.removed.add(key);
  }

  /** The size of the largest object that this call would copy now. */
  long largestSource(BucketCall call) {
    return objects.entrySet().stream()
        .filter(object -> call.renames() && call.hasSource(object.getKey()))
        .mapToLong(object -> Long.parseLong(object.getValue().fingerprint().split("-", 2)[0], 16))
        .max()
        .orElse(0);
  }

  /**
   * Whether a change must have ended. After an interrupted CopyObject, the leader waits 1 s for
   * each 2 MB, because the copy may still arrive.
   */
  static boolean isOverdue(Duration running, long copiedBytes) {
    return running.compareTo(SimulatedCluster.TIMEOUT.plusSeconds(copiedBytes / 2_000_000)) >= 0;
  }

  private static boolean mayReplace(BucketCall call, String key) {
    return call.kind() == Kind.REPLACE && key.equals(call.destination());
  }

  /** Includes a rewrite that has the ETag of the copy, because no condition can exclude that. */
  private boolean isSpare(Running running, String key) {
    return objects.containsKey(key) && objects.get(key).equals(running.spareCopies.get(key));
  }

  /** The call has its final response. */
  void end(BucketCall call, Outcome outcome) {
    Running running = byMount.remove(call.mount());
    if (outcome == Outcome.FAILED) {
      Set<String> changed = new TreeSet<>(running.removed);
      running.spareCopies.keySet().stream()
          .filter(key -> lastWriters.get(key) == running)
          .forEach(changed::add);
      invariants.check(
          Invariant.OUTCOMES, changed.isEmpty(), call + " failed, but changed " + changed);
    }
    if (outcome != Outcome.UNKNOWN && !running.disturbed) {
      Set<String> wrong =
          differingKeys(
              outcome == Outcome.DONE ? effect(call, running.treeBefore) : running.treeBefore,
              tree());
      invariants.check(
          Invariant.OUTCOMES, wrong.isEmpty(), call + " is " + outcome + ", but not at " + wrong);
    }
  }

  private static Map<String, String> effect(BucketCall call, Map<String, String> before) {
    Map<String, String> after = new TreeMap<>(before);
    for (String path : before.keySet()) {
      if (call.hasSource(path)) {
        String contents = after.remove(path);
        if (call.renames()) {
          after.put(call.destinationOf(path), contents);
        }
      }
    }
    return after;
  }

  /** The files with their contents, and the directories, whether or not they have markers. */
  private Map<String, String> tree() {
    Map<String, String> tree = new TreeMap<>();
    objects.forEach((key, version) -> {
      tree.put(key, version.contents());
      for (int slash = key.indexOf('/'); slash >= 0; slash = key.indexOf('/', slash + 1)) {
        tree.put(key.substring(0, slash + 1), DIRECTORY);
      }
    });
    return tree;
  }

  static <T> Set<String> differingKeys(Map<String, T> one, Map<String, T> other) {
    Set<String> keys = new TreeSet<>(one.keySet());
    keys.addAll(other.keySet());
    keys.removeIf(key -> Objects.equals(one.get(key), other.get(key)));
    return keys;
  }
}
