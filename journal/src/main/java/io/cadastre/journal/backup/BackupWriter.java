package io.cadastre.journal.backup;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.IoErrors;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.repository.RepositoryFiles;
import io.cadastre.journal.snapshot.ParallelScan;
import io.cadastre.journal.snapshot.RowBlock;
import io.cadastre.journal.snapshot.Sha256;
import io.cadastre.journal.snapshot.StateHash;
import io.cadastre.journal.snapshot.Workers;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.journal.store.RowReader;
import io.cadastre.journal.store.StateKeys;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Writes the state at one index into a repository, as a backup that needs no other one. Chunks that
 * exist already are not written again. Worker threads read and compress the rows, and the calling
 * thread hashes them. Use an instance once.
 */
public final class BackupWriter {
  private static final byte[] FIRST = new byte[0];
  private static final HexFormat HEX = HexFormat.of();

  /** The keys that must not be restored: the old log's position and its members. */
  private static final List<byte[]> OF_THE_LOG =
      List.of(StateKeys.APPLIED, StateKeys.CONFIGURATION);

  /**
   * The result of a backup.
   *
   * @param newChunks the number of chunks that were written
   * @param newBytes their total size
   * @param mended the number of damaged chunks that were repaired, which other backups may also
   *     need
   */
  public record Result(Manifest manifest, int newChunks, long newBytes, int mended) {}

  /**
   * The sizes of a backup's files. Tests use small ones.
   *
   * @param listBytes the JSON of one chunk list
   */
  record Sizes(RowBuffer.Cuts cuts, int listBytes) {
    static final Sizes DEFAULT = new Sizes(RowBuffer.Cuts.DEFAULT, ChunkCatalog.LIST_BYTES);
  }

  private final RepositoryFiles files;
  private final String folder;
  private final Manifest.Source source;
  private final Progress progress;
  private final Function<StateHash, List<String>> confirmation;
  private final MessageDigest digest = Sha256.digest();
  private long rows;

  /**
   * @param files the repository
   * @param source the cluster and state that are backed up
   * @param confirmation returns the members that had the same state hash; called before the
   *     manifest is written
   */
  public BackupWriter(
      RepositoryFiles files,
      Manifest.Source source,
      Progress progress,
      Function<StateHash, List<String>> confirmation) {
    this.confirmation = confirmation;
    this.files = files;
    this.source = source;
    this.progress = progress;
    this.folder = source.groupId() + "/";
  }

  /** Writes a backup, using all cores. */
  public Result write(RowReader store, long expectedRows, long nowMillis)
      throws InterruptedException {
    return write(store, expectedRows, nowMillis, Workers.allCores());
  }

  /**
   * Writes a backup, with the manifest last.
   *
   * @param store the rows at one state index
   * @param expectedRows an estimate; 0 if it is unknown
   * @param nowMillis the date of the backup
   * @param threads the number of threads that read and compress rows
   * @throws MetadataException UNAVAILABLE if the repository cannot be written; the backup is then
   *     not listed
   */
  public Result write(RowReader store, long expectedRows, long nowMillis, int threads)
      throws InterruptedException {
    return write(store, expectedRows, nowMillis, threads, Sizes.DEFAULT);
  }

  Result write(RowReader store, long expectedRows, long nowMillis, int threads, Sizes sizes)
      throws InterruptedException {
    int format = Manifest.formatAt(source.formatLevel());
    try {
      ChunkUploader uploader = new ChunkUploader(files, folder, format, nowMillis);
      ChunkCatalog catalog = new ChunkCatalog(uploader, sizes.listBytes());
      try (Workers workers = new Workers("backup", threads);
          ChunkSaver saver = new ChunkSaver(uploader, catalog, sizes.cuts(), workers)) {
        new ParallelScan(store, workers).run(block -> save(block, saver, expectedRows));
        saver.finish();
        catalog.flush();
        progress.at("finishing", rows, rows);
        StateHash hash = new StateHash(Sha256.hex(digest.digest()), rows);
        return saver.result(
            publish(
                new Manifest(
                    Manifest.id(nowMillis, source.stateIndex()),
                    nowMillis,
                    source,
                    hash,
                    confirmation.apply(hash),
                    state(store),
                    format,
                    catalog.chunks(),
                    catalog.lists())));
      }
    } catch (IOException e) {
      throw new MetadataException(
              ErrorCode.UNAVAILABLE,
              "The backup could not be written and will not be listed: " + IoErrors.text(e),
              e)
          .with("repository", files.place(""));
    }
  }

  private void save(RowBlock block, ChunkSaver saver, long expectedRows)
      throws IOException, InterruptedException {
    Sha256.update(digest, block.bytes(), block.length());
    saver.add(block);
    rows += block.rows();
    progress.at("saving", rows, expectedRows);
  }

  private static Map<String, String> state(RowReader store) {
    Map<String, String> state = new TreeMap<>();
    try (RowCursor cursor = store.scan(Family.STATE, FIRST, null)) {
      for (; cursor.valid(); cursor.next()) {
        byte[] key = cursor.key();
        if (OF_THE_LOG.stream().noneMatch(name -> Arrays.equals(name, key))) {
          state.put(HEX.formatHex(key), HEX.formatHex(cursor.value()));
        }
      }
    }
    return state;
  }

  /** A pruning may have removed a reused chunk during the scan or the wait for confirmation. */
  private void requireAll(Backup backup) throws IOException {
    FileSet listed = ChunkFiles.readable(files, folder, backup.manifest().format());
    ChunkCursor chunks = new ChunkCursor(files, backup);
    while (chunks.hasNext()) {
      Manifest.Chunk chunk = chunks.next();
      if (!listed.contains(backup.chunkFile(chunk), chunk.bytes())) {
        throw new IOException(
            files.place(backup.chunkFile(chunk))
                + " was removed or changed during the backup. Run the backup again");
      }
    }
  }

  private Manifest publish(Manifest draft) throws IOException {
    requireAll(Backup.whole(folder, draft));
    Manifest manifest = draft;
    while (!files.list(Backup.directory(folder, manifest.id())).isEmpty()) {
      manifest = manifest.createdAt(manifest.createdMillis() + 1_000);
    }
    byte[] json = manifest.toJson().getBytes(StandardCharsets.UTF_8);
    files.create(Backup.directory(folder, manifest.id()) + "/" + Sha256.of(json) + ".json", json);
    return manifest;
  }
}
