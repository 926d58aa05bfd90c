package io.cadastre.journal.tools;

import com.google.protobuf.InvalidProtocolBufferException;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.apply.TermFence;
import io.cadastre.journal.backup.Backup;
import io.cadastre.journal.backup.Era;
import io.cadastre.journal.backup.LogFile;
import io.cadastre.journal.backup.LogRun;
import io.cadastre.journal.backup.Manifest;
import io.cadastre.journal.backup.Progress;
import io.cadastre.journal.backup.Repository;
import io.cadastre.journal.backup.RestorePlan;
import io.cadastre.journal.record.EntryCodec;
import io.cadastre.journal.record.FormatVersion;
import io.cadastre.journal.record.proto.ArchivedEntry;
import io.cadastre.journal.record.proto.JournalEntry;
import io.cadastre.journal.record.proto.PlannedOperation;
import io.cadastre.journal.tools.PathHistory.Position;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The history of a path from one backup to the next gap in the archived log.
 *
 * <p>Usually one pass over the log is enough. A rename can bring a directory into the path whose
 * entries were not watched, or lead to a directory whose place is unknown. The pass then reports
 * nothing more, but collects all such requests, and the next pass watches them from the start. Each
 * pass resolves at least one more level of directories, so their depth bounds the number of passes.
 * Memory grows with the renames of the path, and not with the namespace. Used by one thread.
 */
final class HistoryStretch {
  private final TermFence fence = new TermFence();
  private final Repository repository;
  private final Backup backup;
  private final Manifest.Source source;
  private final PathSeeds seeds;
  private final PathHistory.Query query;
  private final long endMillis;
  private final LogRun run;
  private final List<Era> eras;
  private final Era endEra;
  private Consumer<PathEvent> events;
  private long reported;

  // Of the current pass.
  private PathFollower follower;
  private long found;
  private Position end;
  private boolean isCut;
  private String damage;

  /**
   * @param endMillis entries after this cluster time are left out
   */
  HistoryStretch(
      Repository repository,
      Backup backup,
      PathSeeds seeds,
      PathHistory.Query query,
      long endMillis)
      throws IOException {
    this.repository = repository;
    this.backup = backup;
    this.source = backup.manifest().source();
    this.seeds = seeds;
    this.query = query;
    this.endMillis = endMillis;
    this.run = repository.run(backup);
    this.eras = repository.archive(backup).eras();
    this.endEra = Era.ofTime(eras, endMillis);
    rewind();
  }

  private void rewind() {
    follower = new PathFollower(seeds, query.withChildren(), source.stateIndex() + 1, this::report);
    found = 0;
    end = Position.of(backup);
    isCut = false;
    damage = null;
  }

  /** Reports each event once, in order. */
  void read(Consumer<PathEvent> sink, Progress progress) {
    events = sink;
    RestorePlan plan = plan();
    for (int pass = 1; ; pass++) {
      String what = pass == 1 ? "reading the log" : "following renames, pass " + pass;
      pass(plan, (unused, done, all) -> progress.at(what, done, all, "log entries"));
      if (!seeds.hasRequests()) {
        return;
      }
      seeds.load();
      rewind();
    }
  }

  private RestorePlan plan() {
    List<LogFile> files = new ArrayList<>();
    long last = source.raftIndex();
    for (LogFile file : run.files()) {
      files.add(file);
      last = file.last();
      if (isAfterEnd(file.last(), file.millis())) {
        break;
      }
    }
    return new RestorePlan(backup, files, last, 0, 0);
  }

  /** The eras before that of the end are included, whatever their times. */
  private boolean isAfterEnd(long raftIndex, long millis) {
    return raftIndex >= endEra.first() && millis > endMillis;
  }

  private void pass(RestorePlan plan, Progress progress) {
    try {
      new Replay(repository, plan, progress).read(this::apply);
    } catch (MetadataException e) {
      if (e.code() != ErrorCode.CORRUPT) {
        throw e;
      }
      damage = e.getMessage();
      return;
    }
    // A quiet cluster archives empty files, which prove that nothing has changed until their time.
    end = new Position(end.index(), Math.max(end.millis(), Math.min(run.millis(), endMillis)));
  }

  private void apply(ArchivedEntry archived) throws InvalidProtocolBufferException {
    if (isCut) {
      return;
    }
    long index = source.stateIndex() + archived.getIndex() - source.raftIndex();
    JournalEntry entry = EntryCodec.decode(archived.getRecords().asReadOnlyByteBuffer());
    if (entry.getFormat() > FormatVersion.ENTRY) {
      throw PathFollower.tooNew(index);
    }
    if (fence.isStale(entry.getPlannedTerm(), archived.getTerm())) {
      entry = JournalEntry.getDefaultInstance();
    }
    Era era = Era.ofIndex(eras, archived.getIndex());
    long before = era.first() == archived.getIndex() ? era.millis() : end.millis();
    long millis = Math.max(before, entry.getClusterMillis());
    if (isAfterEnd(archived.getIndex(), millis)) {
      isCut = true;
      return;
    }
    for (PlannedOperation operation : entry.getOperationsList()) {
      follower.apply(operation, index, millis);
    }
    end = new Position(index, millis);
  }

  private void report(PathEvent event) {
    if (!seeds.hasRequests() && ++found > reported) {
      reported = found;
      if (event.millis() >= query.sinceMillis()) {
        events.accept(event);
      }
    }
  }

  List<PathEvent> running() {
    return follower.running();
  }

  /** How far it has read; before {@link #read}, the backup. */
  Position end() {
    return end;
  }

  /** The error of the log file at which it stopped. */
  Optional<String> damage() {
    return Optional.ofNullable(damage);
  }

  boolean isOfEpoch(Backup other) {
    return other.folder().equals(backup.folder());
  }

  /** Whether it has read the log up to another backup. */
  boolean covers(Backup other) {
    return isOfEpoch(other) && Position.of(other).index() <= end.index();
  }

  /** The id of the inode at the path, at {@link #end}; 0 if there is none. */
  long inodeId() {
    return follower.inodeId();
  }

  int existingDepth() {
    return follower.existingDepth();
  }
}
