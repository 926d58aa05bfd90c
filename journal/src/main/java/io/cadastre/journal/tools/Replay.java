package io.cadastre.journal.tools;

import com.google.protobuf.InvalidProtocolBufferException;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.apply.ApplyEngine;
import io.cadastre.journal.backup.BackupReader;
import io.cadastre.journal.backup.HistoryChain;
import io.cadastre.journal.backup.LogArchive;
import io.cadastre.journal.backup.LogFile;
import io.cadastre.journal.backup.Manifest;
import io.cadastre.journal.backup.Progress;
import io.cadastre.journal.backup.Repository;
import io.cadastre.journal.backup.RestorePlan;
import io.cadastre.journal.record.EntryCodec;
import io.cadastre.journal.record.proto.ArchivedEntry;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.RocksInodeStore;
import io.cadastre.journal.store.StateKeys;
import io.cadastre.journal.store.StoreBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HexFormat;

/** The archived log from a backup to the point that is wanted. */
final class Replay {
  private final LogArchive archive;
  private final RestorePlan restorePlan;
  private final Progress progress;
  private long last;

  Replay(Repository repository, RestorePlan restorePlan, Progress progress) {
    this.archive = repository.archive(restorePlan.backup());
    this.restorePlan = restorePlan;
    this.progress = progress;
    this.last = restorePlan.backup().manifest().source().raftIndex();
  }

  /**
   * Hands over each entry once, in order.
   *
   * @throws MetadataException CORRUPT, naming the file, if one is damaged or missing; CORRUPT if
   *     the entries are not all of the history of the backup
   */
  void read(LogArchive.Sink sink) {
    long before = last;
    HistoryChain chain = new HistoryChain(restorePlan.backup().manifest().source().term(), last);
    for (LogFile file : restorePlan.files()) {
      archive.read(
          file,
          entry -> {
            if (entry.getIndex() > restorePlan.end()) {
              return;
            }
            chain.add(
                entry.getTerm(),
                entry.getIndex(),
                entry.getPreviousTerm(),
                !entry.getRecords().isEmpty());
            if (entry.getIndex() > last) {
              sink.entry(entry);
              last = entry.getIndex();
            }
          });
      progress.at("replaying", last - before, restorePlan.entries(), "log entries");
    }
    if (last != restorePlan.end()) {
      throw new MetadataException(
          ErrorCode.CORRUPT,
          "The archived log ends at entry " + last + " instead of " + restorePlan.end());
    }
  }

  /**
   * Makes a store of the backup and applies the log to it. It stands where the route ends, as that
   * of a master would.
   *
   * @param directory must be empty or missing
   * @return the store; the caller closes it
   * @throws MetadataException CORRUPT as above, or if an entry does not fit
   */
  static RocksInodeStore load(
      Repository repository, RestorePlan restorePlan, Path directory, Progress progress)
      throws IOException, InterruptedException {
    RocksInodeStore store =
        new BackupReader(repository, restorePlan.backup(), progress)
            .load(directory, StoppedStorage.SETTINGS);
    boolean whole = false;
    try {
      putState(store, restorePlan.backup().manifest());
      if (restorePlan.entries() > 0) {
        Replay replay = new Replay(repository, restorePlan, progress);
        OfflineApply.run(
            store,
            "An archived entry cannot be applied",
            engine -> replay.read(entry -> apply(engine, entry)));
      }
      whole = true;
      return store;
    } finally {
      if (!whole) {
        store.close();
      }
    }
  }

  private static void putState(RocksInodeStore store, Manifest manifest) {
    StoreBatch batch = new StoreBatch(store);
    HexFormat hex = HexFormat.of();
    manifest
        .state()
        .forEach((key, value) -> batch.put(Family.STATE, hex.parseHex(key), hex.parseHex(value)));
    batch.put(
        Family.STATE,
        StateKeys.APPLIED,
        ByteBuffer.allocate(2 * Long.BYTES)
            .putLong(manifest.source().term())
            .putLong(manifest.source().raftIndex())
            .array());
    batch.commit();
  }

  private static void apply(ApplyEngine engine, ArchivedEntry entry)
      throws InvalidProtocolBufferException {
    if (entry.getRecords().isEmpty()) {
      engine.advance(entry.getTerm(), entry.getIndex());
    } else {
      engine.apply(
          entry.getTerm(),
          entry.getIndex(),
          EntryCodec.decode(entry.getRecords().asReadOnlyByteBuffer()),
          null);
    }
  }
}
