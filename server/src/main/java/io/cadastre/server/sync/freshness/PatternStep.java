package io.cadastre.server.sync.freshness;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.path.NamePattern;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.core.path.PathPattern;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.journal.store.TotalsRow;
import io.cadastre.server.state.mount.NameStates;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * One directory that a pattern needs. A listing with a pattern is as fresh as the ordinary reads of
 * its steps: a listing for a wildcard, a lookup for a final name, and a recursive listing for a
 * subtree. A name on the way needs no step. Sends no request to a store. Immutable.
 *
 * @param whole the query that has the pattern
 * @param level of the pattern that applies to the directory's entries
 */
public record PatternStep(Query whole, NamespacePath directory, int level) {
  /** The subdirectories that are read at a time. A multiple of the keys in a planned page. */
  private static final int CHUNK = 9_500;

  /**
   * A subdirectory that matches.
   *
   * @param keysBefore the known keys between the previous match and this one
   */
  public record Match(String name, long keysBefore) {}

  /** Empty if the pattern has a name that cannot exist. */
  public static Optional<PatternStep> first(Query whole) {
    return new PatternStep(whole, whole.path(), 0).pastNames();
  }

  /** The next step in a matching subdirectory; empty if it has a name that cannot exist. */
  public Optional<PatternStep> below(String name) {
    return canHold(name)
        ? new PatternStep(whole, directory.child(name), level + 1).pastNames()
        : Optional.empty();
  }

  private Optional<PatternStep> pastNames() {
    Optional<String> name = pattern().at(level).literal();
    if (name.isEmpty()) {
      return Optional.of(this);
    }
    return isLast() ? name.filter(this::canHold).map(unused -> this) : below(name.get());
  }

  private boolean canHold(String name) {
    return NamespacePath.isValidComponent(name) && NameStates.fits(directory, name);
  }

  public PathPattern pattern() {
    return whole.pattern();
  }

  /** Whether no step follows below this one. */
  public boolean isLast() {
    return pattern().selectsAllFrom(level) || !pattern().reaches(level + 1);
  }

  /** The read of everything below the directory. It is complete, or it fails. */
  public Query subtree() {
    return new Query(
        directory, SyncDepth.ALL, whole.options().toBuilder().clearSkipRefused().build());
  }

  /** The read that this step stands for. */
  public Query query() {
    if (pattern().selectsAllFrom(level)) {
      return subtree();
    }
    NamePattern names = pattern().at(level);
    return names
        .literal()
        .map(name -> new Query(directory.child(name), SyncDepth.SELF, whole.options()))
        .orElseGet(() ->
            new Query(directory, SyncDepth.CHILDREN, whole.options())
                .within(Window.of("", names.prefix(), 0)));
  }

  /**
   * The next matching subdirectories that the namespace has, or that lead to a policy; empty after
   * the last one. A policy can make a directory due although its parent's listing is fresh.
   *
   * @param after their names are greater
   * @param maxKeysBefore up to which {@link Match#keysBefore} is counted
   */
  public List<Match> matches(AppliedView view, SyncRules rules, String after, long maxKeysBefore) {
    if (isLast()) {
      return List.of();
    }
    List<Match> known = knownMatches(view, rules, after, maxKeysBefore);
    NavigableMap<String, Match> all = new TreeMap<>(NamespacePath::compareNames);
    view.policies().under(directory).keySet().stream()
        .filter(path -> !path.equals(directory))
        .map(path -> path.component(directory.depth()))
        .filter(name -> pattern().at(level).matches(name))
        .filter(name -> NamespacePath.compareNames(name, after) > 0)
        .forEach(name -> all.put(name, new Match(name, 0)));
    if (all.isEmpty()) {
      return known;
    }
    known.forEach(match -> all.put(match.name(), match));
    return all.values().stream().limit(CHUNK).toList();
  }

  private List<Match> knownMatches(
      AppliedView view, SyncRules rules, String after, long maxKeysBefore) {
    List<Match> matches = new ArrayList<>();
    Long id = rules.directoryId(view, directory).orElse(null);
    if (id == null || view.totals(id).directories() == 0) {
      return matches;
    }
    NamePattern names = pattern().at(level);
    byte[] from = KeyLayout.after(KeyLayout.child(id, Window.start(after, names.prefix())));
    long passed = 0;
    try (RowCursor rows = view.scan(Family.CHILDREN, from, KeyLayout.afterChildren(id))) {
      for (; rows.valid() && matches.size() < CHUNK; rows.next()) {
        String name = KeyLayout.nameOf(rows.key());
        byte[] row = rows.value();
        if (names.endsBefore(name)) {
          break;
        } else if (!InodeRow.isDirectory(row)) {
          passed++;
        } else if (names.matches(name)) {
          matches.add(new Match(name, passed));
          passed = 0;
        } else if (passed < maxKeysBefore) {
          passed += keys(view.totals(InodeRow.id(row)));
        }
      }
    }
    return matches;
  }

  /**
   * The keys that a bucket is known to have below a directory, if its subdirectories have markers.
   */
  public static long keys(TotalsRow totals) {
    return Math.max(1, totals.files() + totals.directories());
  }

  /** Tests the reads of all steps that a view shows, until one fails the test. */
  public static boolean all(AppliedView view, SyncRules rules, Query whole, Predicate<Query> test) {
    return first(whole).map(step -> step.all(view, rules, test)).orElse(true);
  }

  private boolean all(AppliedView view, SyncRules rules, Predicate<Query> test) {
    if (!test.test(query())) {
      return false;
    }
    for (List<Match> chunk = matches(view, rules, "", 0);
        !chunk.isEmpty();
        chunk = matches(view, rules, chunk.get(chunk.size() - 1).name(), 0)) {
      for (Match match : chunk) {
        if (!below(match.name()).map(step -> step.all(view, rules, test)).orElse(true)) {
          return false;
        }
      }
    }
    return true;
  }
}
