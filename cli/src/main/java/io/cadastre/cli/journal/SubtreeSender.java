package io.cadastre.cli.journal;

import io.cadastre.cli.base.PastSubtree;
import io.cadastre.client.Answer;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.Operation;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.api.FrameLimits;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.api.proto.LoadTask;
import io.cadastre.core.api.proto.LoadType;
import io.cadastre.core.api.proto.RestoreEntries;
import io.cadastre.core.api.proto.RestoreOutcome;
import io.cadastre.core.api.proto.RestoreState;
import io.cadastre.core.api.proto.RestoredEntry;
import io.cadastre.core.inode.proto.InodeKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;

/**
 * Sends the remaining entries of a restore, one request at a time. The client repeats a request
 * after a failover, and the master applies it once.
 */
final class SubtreeSender {
  /** A request's records must fit into one journaled operation of 1 MB. */
  private static final int MAX_REQUEST_BYTES = 256 << 10;

  private static final ReadOptions LOADED =
      ReadOptions.DEFAULT.withLoadType(LoadType.NEVER).withSyncIntervalMillis(-1);

  private final MetadataClient client;
  private final LoadTask task;
  private final boolean skipStoreCheck;
  private final RestoreReport report;

  /** Read from the walk, and not yet processed by the master. */
  private final List<PastSubtree.Entry> pending = new ArrayList<>();

  SubtreeSender(
      MetadataClient client, LoadTask task, boolean skipStoreCheck, RestoreReport report) {
    this.client = client;
    this.task = task;
    this.skipStoreCheck = skipStoreCheck;
    this.report = report;
  }

  void send(PastSubtree past) {
    RestoreState state = task.getRestore();
    Optional<List<String>> after =
        state.getPosition() == 0
            ? Optional.empty()
            : Optional.of(
                state.getLevelsList().stream().skip(1).map(RestoreState.Level::getName).toList());
    try (PastSubtree.Walk walk = past.walk(after)) {
      long position = state.getPosition();
      while (position < state.getSource().getEntries()) {
        List<RestoreOutcome> outcomes =
            client.call(Operation.restoreEntries(next(walk, position))).value().getOutcomesList();
        List<PastSubtree.Entry> processed = pending.subList(0, outcomes.size());
        position += outcomes.size();
        compareKeptDirectories(processed, outcomes);
        report.processed(processed, outcomes, position);
        processed.clear();
      }
    }
  }

  /** A directory that stays as it is may expose the restored entries to more users than before. */
  private void compareKeptDirectories(
      List<PastSubtree.Entry> entries, List<RestoreOutcome> outcomes) {
    List<PastSubtree.Entry> kept =
        IntStream.range(0, entries.size())
            .filter(i -> outcomes.get(i) == RestoreOutcome.KEPT)
            .mapToObj(entries::get)
            .filter(entry -> entry.restored().getBody().getKind() == InodeKind.DIRECTORY)
            .toList();
    List<CompletableFuture<Answer<FileStatus>>> statuses =
        kept.stream()
            .map(entry -> client.async().getStatus(report.destination(entry), LOADED))
            .toList();
    for (int i = 0; i < kept.size(); i++) {
      try {
        report.keptDirectory(kept.get(i), statuses.get(i).join().value());
      } catch (CompletionException e) {
        report.notCompared(kept.get(i), e.getCause().getMessage());
      }
    }
  }

  private RestoreEntries next(PastSubtree.Walk walk, long position) {
    RestoreEntries.Builder request =
        RestoreEntries.newBuilder()
            .setTaskId(task.getTaskId())
            .setPath(task.getPath())
            .setPosition(position)
            .setSkipStoreCheck(skipStoreCheck);
    int bytes = 0;
    for (int i = 0; i < FrameLimits.MAX_RESTORED_ENTRIES && bytes < MAX_REQUEST_BYTES; i++) {
      if (i == pending.size()) {
        walk.next().ifPresent(pending::add);
      }
      if (i == pending.size() || (i > 0 && !belongsWithFirst(pending.get(i).restored()))) {
        break;
      }
      request.addEntries(pending.get(i).restored());
      bytes += pending.get(i).restored().getSerializedSize();
    }
    return request.build();
  }

  private boolean belongsWithFirst(RestoredEntry entry) {
    RestoredEntry first = pending.get(0).restored();
    return entry.getDepth() >= first.getDepth() && !entry.hasMount() && !first.hasMount();
  }
}
