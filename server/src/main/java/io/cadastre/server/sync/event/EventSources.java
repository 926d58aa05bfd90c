package io.cadastre.server.sync.event;

import io.cadastre.core.error.MetadataException;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.mount.MountTable;
import io.cadastre.daemon.metrics.Metrics;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.EventRows;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.PutEventSource;
import io.cadastre.server.state.mount.EventSourceLimit;
import io.cadastre.server.state.mount.MountedFileSystems;
import io.cadastre.server.sync.service.SyncService;
import io.cadastre.server.transaction.LeaderTask;
import io.cadastre.server.transaction.LeaderTasks;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.ufs.spi.StoreEvents;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one reader for each event source, however many mounts use that source. Runs only on the
 * leader. Its thread stays in this task for the whole term, and then stops the readers.
 */
public final class EventSources implements LeaderTask {
  private static final Logger LOG = LoggerFactory.getLogger(EventSources.class);
  private static final long PERIOD_MILLIS = 500;

  /** Opening a source is retried, because a secret's file or a plug-in may have been fixed. */
  private static final long RETRY_NANOS = Duration.ofSeconds(30).toNanos();

  private final MountedFileSystems stores;
  private final SyncService sync;
  private final Webhooks webhooks;
  private final EventSettings settings;
  private final Metrics metrics;

  public EventSources(
      MountedFileSystems stores,
      SyncService sync,
      Webhooks webhooks,
      EventSettings settings,
      Metrics metrics) {
    this.stores = stores;
    this.sync = sync;
    this.webhooks = webhooks;
    this.settings = settings;
    this.metrics = metrics;
  }

  /** An event source that is being read. */
  private record Reading(EventReader reader, LeaderTasks thread, Webhooks webhooks) {
    void end() {
      webhooks.remove(reader);
      thread.close();
      reader.close();
    }
  }

  @Override
  public String name() {
    return "store-events";
  }

  @Override
  public long runOnce(Leadership leadership) throws InterruptedException {
    Map<String, Reading> readings = new HashMap<>();
    MountTable known = null;
    boolean all = true;
    long lookedNanos = 0;
    try {
      while (!leadership.isClosed()) {
        MountTable mounts = mounts(leadership);
        if (mounts != known || (!all && System.nanoTime() - lookedNanos >= RETRY_NANOS)) {
          all = follow(leadership, mounts, readings);
          known = mounts;
          lookedNanos = System.nanoTime();
        }
        Thread.sleep(PERIOD_MILLIS);
      }
    } finally {
      readings.values().forEach(Reading::end);
    }
    return PERIOD_MILLIS;
  }

  private static MountTable mounts(Leadership leadership) {
    try (AppliedView view = leadership.view()) {
      return view.mounts();
    }
  }

  /** False if a source could not be opened. */
  private boolean follow(Leadership leadership, MountTable mounts, Map<String, Reading> readings)
      throws InterruptedException {
    Map<String, List<MountPoint>> wanted = new TreeMap<>();
    Map<String, List<MountPoint>> excess = new TreeMap<>();
    Map<String, StoreEvents> opened = new HashMap<>();
    Map<MountPoint, String> unopened = new LinkedHashMap<>();
    // Oldest first, so that a new mount never displaces a source that is being read.
    for (MountPoint mount :
        mounts.all().stream().sorted(Comparator.comparingLong(MountPoint::mountId)).toList()) {
      try {
        Optional<StoreEvents> events =
            mount.inactive() ? Optional.empty() : stores.openEvents(mount);
        if (events.isPresent()) {
          String name = events.get().name();
          boolean read = wanted.containsKey(name) || wanted.size() < stores.maxEventSources();
          (read ? wanted : excess).computeIfAbsent(name, unknown -> new ArrayList<>()).add(mount);
          if (!read || opened.putIfAbsent(name, events.get()) != null) {
            events.get().close();
          }
        }
      } catch (MetadataException e) {
        unopened.put(mount, e.getMessage());
      }
    }
    // An existing reader continues, unless its mounts have changed.
    readings
        .entrySet()
        .removeIf(old -> {
          boolean stays =
              old.getValue().reader().isOf(wanted.getOrDefault(old.getKey(), List.of()));
          if (!stays) {
            old.getValue().end();
          }
          return !stays;
        });
    opened.forEach((name, events) -> {
      if (readings.containsKey(name)) {
        events.close();
      } else {
        readings.put(name, read(leadership, events, wanted.get(name)));
      }
    });
    List<PutEventSource> unread = new ArrayList<>();
    excess.forEach((name, named) ->
        unread.add(unread(name, named, EventSourceLimit.explained(stores.maxEventSources()))));
    unopened.forEach((mount, problem) ->
        unread.add(unread("of mount " + mount.mountId(), List.of(mount), problem)));
    record(leadership, wanted.keySet(), unread, unopened.keySet());
    return unopened.isEmpty();
  }

  /**
   * The row of a source that is not read. It has no position, so a later reader starts with a gap.
   */
  private static PutEventSource unread(String name, List<MountPoint> mounts, String problem) {
    LOG.warn("Not reading the events of {}: {}", mounts.get(0).path(), problem);
    return PutEventSource.newBuilder()
        .setName(name)
        .setProblem(problem)
        .setInterrupted(true)
        .addAllMountIds(mounts.stream().map(MountPoint::mountId).toList())
        .build();
  }

  private Reading read(Leadership leadership, StoreEvents events, List<MountPoint> mounts) {
    EventReader reader =
        new EventReader(stores, sync, leadership, events, mounts, settings, metrics);
    webhooks.add(mounts, reader);
    return new Reading(reader, new LeaderTasks(leadership, List.of(reader)), webhooks);
  }

  /**
   * Journals the sources that are not read, and removes the positions of unused ones, so that a
   * later reader starts with a gap.
   *
   * @param unopened the mounts whose sources have no known name now; they keep their positions
   */
  private void record(
      Leadership leadership,
      Set<String> read,
      List<PutEventSource> unread,
      Set<MountPoint> unopened)
      throws InterruptedException {
    List<JournalRecord> records = new ArrayList<>();
    try (AppliedView view = leadership.view()) {
      for (PutEventSource row : EventRows.all(view)) {
        boolean isUsed =
            read.contains(row.getName())
                || (!row.getPosition().isEmpty()
                    && unopened.stream()
                        .anyMatch(mount -> row.getMountIdsList().contains(mount.mountId())));
        if (!isUsed) {
          records.add(Records.removeEventSource(row.getName()));
        }
      }
      sync.unreported(leadership).retain(view.image(EventRows.TABLE).all());
    }
    unread.forEach(row -> records.add(Records.of(row)));
    if (!records.isEmpty()) {
      new InvalidationWriter(leadership).append(records);
    }
  }
}
