package io.cadastre.journal.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.EnvOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileWriter;

/**
 * Fills a new store from rows in ascending order, without its log and without compactions: writes
 * RocksDB's files itself, which the store takes over in the end. Several threads may write a file
 * each; files of one family must not overlap.
 */
public final class RocksInodeLoader {
  private final RocksInodeStore store;
  private final Path files;
  private final AtomicInteger count = new AtomicInteger();
  private final Map<Family, List<String>> written = new EnumMap<>(Family.class);

  /**
   * Makes the store.
   *
   * @param directory must be empty or missing
   * @param formatLevel of the rows: says which families there are
   */
  public RocksInodeLoader(Path directory, StoreSettings settings, long formatLevel)
      throws IOException {
    store = RocksInodeStore.open(directory, settings);
    store.provide(formatLevel);
    files = Files.createDirectories(directory.resolve("loading"));
  }

  /** A file of ascending rows; for one thread. */
  public final class SortedFile implements AutoCloseable {
    private final Family family;
    private final String path;
    private final ColumnFamilyOptions rows;
    private final DBOptions database = new DBOptions();
    private final EnvOptions environment = new EnvOptions();
    private final Options options;
    private final SstFileWriter writer;

    private SortedFile(Family family) throws RocksDBException {
      this.family = family;
      path = files.resolve(count.incrementAndGet() + RocksInodeStore.ROWS).toString();
      rows = store.handle(family).getDescriptor().getOptions();
      options = new Options(database, rows);
      writer = new SstFileWriter(environment, options);
      writer.open(path);
    }

    /** Adds a row behind all others. */
    public void put(byte[] key, byte[] value) {
      try {
        writer.put(key, value);
      } catch (RocksDBException e) {
        throw failed(e);
      }
    }

    /** Completes the file; it has at least one row. */
    public void finish() {
      try {
        writer.finish();
      } catch (RocksDBException e) {
        throw failed(e);
      }
      synchronized (written) {
        written.computeIfAbsent(family, key -> new ArrayList<>()).add(path);
      }
    }

    @Override
    public void close() {
      writer.close();
      options.close();
      environment.close();
      database.close();
      rows.close();
    }
  }

  private static StoreException failed(RocksDBException e) {
    return new StoreException("Cannot write rows of the inode store: " + e.getMessage(), e);
  }

  /** Begins a file. */
  public SortedFile file(Family family) {
    try {
      return new SortedFile(family);
    } catch (RocksDBException e) {
      throw failed(e);
    }
  }

  /** The store with all rows, for the caller to use and to close. No file is written any more. */
  public RocksInodeStore finish() throws IOException {
    written.forEach(store::ingest);
    Files.delete(files);
    return store;
  }

  /** Gives up; whoever made the directory deletes it. */
  public void abandon() {
    store.close();
  }
}
