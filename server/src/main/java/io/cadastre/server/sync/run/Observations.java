package io.cadastre.server.sync.run;

import io.cadastre.core.memory.MemoryBound;
import io.cadastre.core.memory.MemoryBudget;
import io.cadastre.core.path.NamespacePath;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The responses that running syncs have received. The journal records only responses that changed
 * something, so this is how a slow sync learns that another one has found no difference.
 *
 * <p>A response is kept only while a sync that could be affected by it is running. Past the memory
 * bounds, old responses lose their entries and then their ranges, and syncs send more lookups.
 * Thread-safe; belongs to one leadership.
 */
public final class Observations {
  private static final int MAX_RESPONSES = MemoryBudget.ofProcess().items(MemoryBound.OBSERVATIONS);
  private static final int MAX_ENTRIES = 2 * MAX_RESPONSES;

  /** A response, with the state index at which its run received it. */
  private static final class Received {
    final Running run;
    final long number;
    final long index;
    Observation observation;

    Received(Running run, long number, long index, Observation observation) {
      this.run = run;
      this.number = number;
      this.index = index;
      this.observation = observation;
    }
  }

  /** A running sync, and the number of the first response that was received after its start. */
  private record Running(Object id, long mountId, NamespacePath path, boolean lists, long first) {}

  private final int maxEntries;
  private final int maxResponses;
  private final Map<Object, Running> running = new LinkedHashMap<>();
  private final Deque<Received> all = new ArrayDeque<>();
  private final Deque<Received> withEntries = new ArrayDeque<>();
  private final Map<NamespacePath, Deque<Received>> byDirectory = new HashMap<>();
  private long next;
  private long entries;
  private long newestIndex;

  /** The newest response that was dropped while it was still needed. */
  private Received lost;

  public Observations() {
    this(MAX_ENTRIES, MAX_RESPONSES);
  }

  Observations(int maxEntries, int maxResponses) {
    this.maxEntries = maxEntries;
    this.maxResponses = maxResponses;
  }

  /** The estimated heap. An entry takes about as much as a response. */
  public synchronized long bytes() {
    return (entries + all.size()) * MemoryBound.OBSERVATIONS.itemBytes() / 3;
  }

  /**
   * A run is about to send its first request.
   *
   * @param lists whether it may list directories
   */
  public synchronized void begin(Object run, long mountId, NamespacePath path, boolean lists) {
    running.put(run, new Running(run, mountId, path, lists, next));
  }

  /** Whether another run may be listing a directory. */
  public synchronized boolean isListing(Object run, NamespacePath directory) {
    return others(run).anyMatch(other -> other.lists() && other.path().isPrefixOf(directory));
  }

  private Stream<Running> others(Object run) {
    long mountId = running.get(run).mountId();
    return running.values().stream()
        .filter(other -> !other.id().equals(run) && other.mountId() == mountId);
  }

  public synchronized void end(Object run) {
    running.remove(run);
    long needed = running.isEmpty() ? next : running.values().iterator().next().first();
    while (!all.isEmpty() && all.getFirst().number < needed) {
      dropOldest();
    }
  }

  /** A run has received a response at this state index. */
  public synchronized void add(Object run, Observation observation, long index) {
    NamespacePath subject = observation.subject();
    if (others(run)
        .noneMatch(other -> other.path().isPrefixOf(subject) || subject.isPrefixOf(other.path()))) {
      return;
    }
    newestIndex = Math.max(newestIndex, index);
    Received received = new Received(running.get(run), next++, newestIndex, observation);
    all.add(received);
    withEntries.add(received);
    byDirectory.computeIfAbsent(observation.directory(), path -> new ArrayDeque<>(1)).add(received);
    entries += observation.size();
    while (entries > maxEntries) {
      dropOldestEntries();
    }
    if (all.size() > maxResponses) {
      lost = dropOldest();
    }
  }

  private void dropOldestEntries() {
    Received oldest = withEntries.removeFirst();
    entries -= oldest.observation.size();
    oldest.observation = oldest.observation.withoutEntries();
  }

  private Received dropOldest() {
    Received oldest = all.removeFirst();
    if (oldest.equals(withEntries.peekFirst())) {
      dropOldestEntries();
    }
    Deque<Received> siblings = byDirectory.get(oldest.observation.directory());
    siblings.removeFirst();
    if (siblings.isEmpty()) {
      byDirectory.remove(oldest.observation.directory());
    }
    return oldest;
  }

  /**
   * What other runs have received about a directory's entries since a request of this run.
   *
   * @param index the state index before that request
   * @return empty if that is no longer known
   */
  public synchronized Optional<List<Observation>> since(
      Object run, NamespacePath directory, long index) {
    Running own = running.get(run);
    long first = own.first();
    if (lost != null && lost.number >= first && lost.index >= index) {
      return Optional.empty();
    }
    List<Observation> found = new ArrayList<>(0);
    for (int depth = directory.depth(); depth >= 0 && !all.isEmpty(); depth--) {
      Deque<Received> responses = byDirectory.get(directory.ancestor(depth));
      Iterator<Received> newestFirst =
          responses == null ? Collections.emptyIterator() : responses.descendingIterator();
      while (newestFirst.hasNext()) {
        Received received = newestFirst.next();
        if (received.number < first || received.index < index) {
          break;
        }
        // A listing says nothing about the paths of a mount inside it.
        if (!received.run.id().equals(run)
            && received.run.mountId() == own.mountId()
            && received.observation.mayConcern(directory)) {
          found.add(received.observation);
        }
      }
    }
    return Optional.of(found);
  }
}
