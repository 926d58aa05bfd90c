package io.cadastre.server.sync.event;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.EventRows;
import io.cadastre.server.sync.freshness.ReadPaths;
import io.cadastre.server.sync.freshness.Window;
import io.cadastre.server.sync.run.Count;
import io.cadastre.server.sync.run.SyncProgress;
import io.cadastre.server.sync.service.SyncService;
import io.cadastre.server.sync.trigger.SampleRuns.Sample;
import io.cadastre.server.transaction.LeaderTask;
import io.cadastre.server.transaction.Leadership;
import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Regularly syncs a few directories of each mount with events, those that callers read first. The
 * syncs are ordinary ones, so they correct what they find, and {@link SourceMonitor} learns of it
 * as from any other sync. A hung store holds up only its own mount.
 */
public final class EventSamples implements LeaderTask {
  private static final Logger LOG = LoggerFactory.getLogger(EventSamples.class);

  private static final int MAX_POSITIONS = 1_000;

  /** How far the samples have come in large directories. */
  private final Cache<NamespacePath, String> positions =
      Caffeine.newBuilder().maximumSize(MAX_POSITIONS).executor(Runnable::run).build();

  private final SyncService sync;
  private final Duration interval;
  private final int requests;

  /**
   * @param interval between rounds; 0 disables the task
   * @param requests the budget of one round on a mount that is being read
   */
  public EventSamples(SyncService sync, Duration interval, int requests) {
    this.sync = sync;
    this.interval = interval;
    this.requests = requests;
  }

  @Override
  public String name() {
    return "event-samples";
  }

  @Override
  public long runOnce(Leadership leadership) throws InterruptedException {
    Random random = new Random(leadership.clock().millis());
    Map<Long, CompletableFuture<Void>> rounds = new HashMap<>();
    while (!interval.isZero() && !leadership.isClosed()) {
      Thread.sleep(interval.toMillis());
      rounds.values().removeIf(CompletableFuture::isDone);
      Map<Long, ReadPaths.Sample> read = sync.readPaths().take();
      try (AppliedView view = leadership.view()) {
        for (MountPoint mount : view.mounts().all()) {
          long id = mount.mountId();
          if (view.image(EventRows.TABLE).all().contains(id)
              && !mount.inactive()
              && !rounds.containsKey(id)) {
            int budget = read.containsKey(id) ? requests : 1;
            SamplePicker picker =
                new SamplePicker(view, sync.freshness(leadership), mount, budget, random);
            List<Sample> samples =
                read.containsKey(id)
                    ? picker.of(read.get(id), path -> positions.get(path, unused -> ""))
                    : picker.any().stream().toList();
            rounds.put(id, run(leadership, mount, samples.iterator(), budget));
          }
        }
      }
    }
    return TimeUnit.DAYS.toMillis(1);
  }

  private SyncProgress advance(Sample sample, SyncProgress ended) {
    if (!sample.window().equals(Window.WHOLE) && sample.window().entries() > 1) {
      ended.covered().forEach(covered -> positions.put(sample.path(), covered.upTo()));
    }
    return ended;
  }

  /** Runs one sample after the other, until the requests are spent or the store fails. */
  private CompletableFuture<Void> run(
      Leadership leadership, MountPoint mount, Iterator<Sample> samples, long left) {
    if (left <= 0 || !samples.hasNext()) {
      return CompletableFuture.completedFuture(null);
    }
    return CompletableFuture.completedFuture(samples.next())
        .thenCompose(sample ->
            sync.samples()
                .start(leadership, mount, sample, (int) left)
                .thenApply(ended -> advance(sample, ended)))
        .thenCompose(ended -> {
          boolean storeFails = ended.isBlocked() && ended.blockedCode() != ErrorCode.STORE_REFUSED;
          long spent =
              Math.max(1, Math.max(ended.responses(), ended.sum(Count.LISTINGS, Count.LOOKUPS)));
          return run(leadership, mount, samples, storeFails ? 0 : left - spent);
        })
        .exceptionally(failure -> {
          LOG.debug("Cannot sample {}: {}", mount.path(), failure.getMessage());
          return null;
        });
  }
}
