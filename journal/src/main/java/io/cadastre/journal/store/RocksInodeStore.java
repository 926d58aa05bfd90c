package io.cadastre.journal.store;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.rocksdb.Checkpoint;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.DBOptions;
import org.rocksdb.IngestExternalFileOptions;
import org.rocksdb.Options;
import org.rocksdb.PerfLevel;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;
import org.rocksdb.SstFileReader;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * The inode store in RocksDB. It has one writer, the applier, and any number of readers, each with
 * a {@link StoreView}.
 *
 * <p>The Raft log makes a write durable. RocksDB's write-ahead log is on, so that a batch stays
 * atomic across families after a crash, but it is not synced with each write. {@link #sync()} does
 * that before an applied index is relied on.
 */
public final class RocksInodeStore implements RowReader, AutoCloseable {
  static {
    RocksDB.loadLibrary();
  }

  /** The suffix of data files, which never change once they are written. */
  public static final String ROWS = ".sst";

  /** The file that identifies the store's other files. */
  private static final String CURRENT = "CURRENT";

  /** Longer than any reader should hold a view after its service has stopped. */
  private static final long VIEW_WAIT_NANOS = 5_000_000_000L;

  /**
   * Limit on the deleted rows that a search for the next key skips. Each costs about a tenth of a
   * lookup.
   */
  private static final int MAX_SKIPPED = 100;

  /** Whether this thread has turned off RocksDB's performance counters. */
  private static final ThreadLocal<Boolean> COUNTERS_OFF = new ThreadLocal<>();

  private final Path directory;
  private final List<AutoCloseable> resources = new ArrayList<>();
  private final RocksOptions rocksOptions;
  // The applier adds to it before it publishes a view that has rows of the family.
  private final Map<Family, ColumnFamilyHandle> handles = new EnumMap<>(Family.class);
  private final RocksDB db;
  private final WriteOptions unsynced;
  private final ReadOptions newest;

  final LongAdder viewReads = new LongAdder();
  private final Object views = new Object();
  private volatile Consumer<StoreException> failureHandler = failure -> {};
  private int openViews;
  private boolean closing;

  private RocksInodeStore(Path directory, StoreSettings settings, boolean readOnly) {
    this.directory = directory;
    try {
      if (!readOnly) {
        Files.createDirectories(directory);
      }
      rocksOptions = keep(new RocksOptions(settings));
      List<ColumnFamilyDescriptor> descriptors = new ArrayList<>();
      descriptors.add(rocksOptions.defaultFamily());
      List<Family> families = families(directory);
      families.forEach(family -> descriptors.add(rocksOptions.family(family)));
      DBOptions database = rocksOptions.database(readOnly);
      List<ColumnFamilyHandle> opened = new ArrayList<>();
      db =
          readOnly
              ? RocksDB.openReadOnly(database, directory.toString(), descriptors, opened)
              : RocksDB.open(database, directory.toString(), descriptors, opened);
      for (int i = 0; i < opened.size(); i++) {
        resources.add(opened.get(i));
        if (i > 0) {
          handles.put(families.get(i - 1), opened.get(i));
        }
      }
      unsynced = keep(new WriteOptions().setSync(false));
      newest = keep(new ReadOptions());
    } catch (RocksDBException e) {
      closeAll();
      throw new StoreException(
          "Cannot open the inode store in "
              + directory
              + ": "
              + e.getMessage()
              + ". If a file is damaged, see \"Lost disk\" in docs/operating/recovery.md",
          e);
    } catch (IOException e) {
      closeAll();
      throw new UncheckedIOException("Cannot create the directory of the inode store", e);
    }
  }

  /**
   * Opens the store, and creates it if necessary. Its contents are on disk when this returns.
   *
   * @throws StoreException if it cannot be opened, or has lost the file that identifies its other
   *     files
   * @throws UncheckedIOException if its files cannot be synced
   */
  public static RocksInodeStore open(Path directory, StoreSettings settings) {
    if (holdsRows(directory) && !Files.exists(directory.resolve(CURRENT))) {
      // RocksDB would create an empty store, and delete all the other files.
      throw new StoreException(
          "The inode store in "
              + directory
              + " has lost its file "
              + CURRENT
              + ", which identifies its other files. Nothing was changed. Put the missing file"
              + " back, or see \"Lost disk\" in docs/operating/recovery.md");
    }
    syncLogs(directory);
    return new RocksInodeStore(directory, settings, false);
  }

  /** Whether a directory holds a store, even a damaged one. One that was never written does not. */
  public static boolean isStore(Path directory) {
    return Files.exists(directory.resolve(CURRENT)) || holdsRows(directory);
  }

  private static boolean holdsRows(Path directory) {
    if (!Files.isDirectory(directory)) {
      return false;
    }
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*.{sst,log}")) {
      return files.iterator().hasNext();
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot list the inode store in " + directory, e);
    }
  }

  /**
   * RocksDB replays its logs into memory and keeps them. It assumes that they are synced, even if
   * the process that wrote them was killed first.
   */
  private static void syncLogs(Path directory) {
    if (!Files.isDirectory(directory)) {
      return;
    }
    try (DirectoryStream<Path> logs = Files.newDirectoryStream(directory, "*.log")) {
      for (Path log : logs) {
        try (FileChannel channel = FileChannel.open(log, StandardOpenOption.WRITE)) {
          channel.force(true);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot sync the logs of the inode store in " + directory, e);
    }
  }

  /**
   * Opens an existing store read-only, as offline tools do. Nothing on disk changes.
   *
   * @throws StoreException if it cannot be opened
   */
  public static RocksInodeStore openReadOnly(Path directory, StoreSettings settings) {
    return new RocksInodeStore(directory, settings, true);
  }

  /** The families that every store has, and any others that exist in this one. */
  private static List<Family> families(Path directory) throws RocksDBException {
    Set<String> there = new HashSet<>();
    if (Files.exists(directory.resolve(CURRENT))) {
      try (Options options = new Options()) {
        for (byte[] name : RocksDB.listColumnFamilies(options, directory.toString())) {
          there.add(new String(name, StandardCharsets.UTF_8));
        }
      }
    }
    return Arrays.stream(Family.values())
        .filter(family -> family.formatLevel() == 1 || there.contains(family.storedName()))
        .toList();
  }

  /** Creates the missing families of this format level. Called by the applier. */
  public void provide(long formatLevel) {
    List<Family> missing = new ArrayList<>();
    for (Family family : Family.values()) {
      if (family.formatLevel() <= formatLevel && !handles.containsKey(family)) {
        missing.add(family);
      }
    }
    if (missing.isEmpty()) {
      return;
    }
    try {
      // Use one call, because RocksDB rewrites and parses the options of all families after each.
      List<ColumnFamilyHandle> created =
          db.createColumnFamilies(missing.stream().map(rocksOptions::family).toList());
      for (int i = 0; i < missing.size(); i++) {
        handles.put(missing.get(i), keep(created.get(i)));
      }
    } catch (RocksDBException e) {
      throw failed("Cannot add a column family to the inode store", e);
    }
  }

  private <T extends AutoCloseable> T keep(T resource) {
    resources.add(resource);
    return resource;
  }

  /**
   * Sets the handler for a failed read or write, which runs on the thread that saw the failure. A
   * replica whose store fails must halt, whichever thread noticed.
   */
  public void onFailure(Consumer<StoreException> handler) {
    failureHandler = handler;
  }

  StoreException failed(String what, RocksDBException cause) {
    StoreException failure = new StoreException(what + ": " + cause.getMessage(), cause);
    failureHandler.accept(failure);
    return failure;
  }

  /** The newest value. For the applier and offline tools; others read through a view. */
  @Override
  public byte[] get(Family family, byte[] key) {
    return get(newest, family, key);
  }

  @Override
  public RowCursor scan(Family family, byte[] from, byte[] to) {
    return scan(null, family, from, to);
  }

  @Override
  public byte[] firstKey(Family family, byte[] from, byte[] to) {
    return firstKey(null, family, from, to);
  }

  /**
   * As {@link RowReader#firstKey}.
   *
   * @param snapshot null for the newest state
   */
  byte[] firstKey(Snapshot snapshot, Family family, byte[] from, byte[] to) {
    List<byte[]> keys = firstKeys(snapshot, family, from, to, 1);
    if (keys == null) {
      return null;
    }
    return keys.isEmpty() ? to : keys.get(0);
  }

  /** All keys in [from, to); null if there are more than `max`, or many removed rows among them. */
  List<byte[]> fewKeys(Family family, byte[] from, byte[] to, int max) {
    List<byte[]> keys = firstKeys(null, family, from, to, max + 1);
    return keys == null || keys.size() > max ? null : keys;
  }

  /** Up to `count` keys in [from, to); null if too many removed rows lie before one of them. */
  private List<byte[]> firstKeys(
      Snapshot snapshot, Family family, byte[] from, byte[] to, int count) {
    if (!handles.containsKey(family)) {
      return List.of();
    }
    try (ReadOptions options = new ReadOptions().setMaxSkippableInternalKeys(MAX_SKIPPED);
        Slice upper = new Slice(to)) {
      options.setIterateUpperBound(upper);
      if (snapshot != null) {
        options.setSnapshot(snapshot);
      }
      try (RocksIterator iterator = db.newIterator(handles.get(family), options)) {
        List<byte[]> keys = new ArrayList<>();
        for (iterator.seek(from); iterator.isValid(); iterator.next()) {
          keys.add(iterator.key());
          if (keys.size() == count) {
            return keys;
          }
        }
        iterator.status();
        return keys;
      }
    } catch (RocksDBException e) {
      if (e.getStatus() != null && e.getStatus().getCode() == Status.Code.Incomplete) {
        return null;
      }
      throw failed("Cannot scan the inode store", e);
    }
  }

  byte[] get(ReadOptions options, Family family, byte[] key) {
    ColumnFamilyHandle handle = handles.get(family);
    if (handle == null) {
      return null;
    }
    turnOffCounters();
    try {
      return db.get(handle, options, key);
    } catch (RocksDBException e) {
      throw failed("Cannot read the inode store", e);
    }
  }

  /**
   * RocksDB counts key comparisons and more for each thread, unless that thread turns it off.
   * Nothing reads these counters, and they cost 5% of the applier's time.
   */
  private void turnOffCounters() {
    if (COUNTERS_OFF.get() == null) {
      db.setPerfLevel(PerfLevel.DISABLE);
      COUNTERS_OFF.set(true);
    }
  }

  RowCursor scan(Snapshot snapshot, Family family, byte[] from, byte[] to) {
    turnOffCounters();
    ColumnFamilyHandle handle = handles.get(family);
    return handle == null ? new NoRows() : new RocksCursor(this, db, handle, snapshot, from, to);
  }

  /** Takes a snapshot for a view. Pass it to {@link #release} afterwards. */
  Snapshot snapshot() {
    hold();
    return db.getSnapshot();
  }

  /** Keeps the store open until {@link #released} is called. */
  private void hold() {
    synchronized (views) {
      if (closing) {
        throw new MetadataException(ErrorCode.UNAVAILABLE, "This master is stopping");
      }
      openViews++;
    }
  }

  void release(Snapshot snapshot) {
    db.releaseSnapshot(snapshot);
    released();
  }

  private void released() {
    synchronized (views) {
      openViews--;
      views.notifyAll();
    }
  }

  ColumnFamilyHandle handle(Family family) {
    return handles.get(family);
  }

  /** Moves external data files into the store. */
  void ingest(Family family, List<String> files) {
    try (IngestExternalFileOptions options = new IngestExternalFileOptions().setMoveFiles(true)) {
      db.ingestExternalFile(handles.get(family), files, options);
    } catch (RocksDBException e) {
      throw failed("Cannot ingest files into the inode store", e);
    }
  }

  /** Writes the batch atomically. */
  void write(WriteBatch batch) {
    turnOffCounters();
    try {
      db.write(unsynced, batch);
    } catch (RocksDBException e) {
      throw failed("Cannot write the inode store", e);
    }
  }

  /** Syncs all earlier writes to disk. */
  public void sync() {
    try {
      db.flushWal(true);
    } catch (RocksDBException e) {
      throw failed("Cannot sync the inode store", e);
    }
  }

  /**
   * Copies the store by hard links into a directory that must not exist yet. It flushes first, and
   * waits while a flush would stall writes, which can take minutes on a busy store.
   *
   * @throws MetadataException UNAVAILABLE if the store is being closed
   */
  public void checkpoint(Path target) {
    hold();
    try (Checkpoint checkpoint = Checkpoint.create(db)) {
      checkpoint.createCheckpoint(target.toString());
    } catch (RocksDBException e) {
      throw new StoreException("Cannot create a checkpoint: " + e.getMessage(), e);
    } finally {
      released();
    }
  }

  /** Reads every block of every file and checks its checksum; slow. */
  public void verifyChecksums() {
    try {
      db.verifyChecksum();
    } catch (RocksDBException e) {
      throw new StoreException("The inode store is damaged: " + e.getMessage(), e);
    }
  }

  /** Like {@link #verifyChecksums}, for one data file. Threads can check files concurrently. */
  public static void verifyFile(Path file) {
    try (Options options = new Options();
        SstFileReader reader = new SstFileReader(options)) {
      reader.open(file.toString());
      reader.verifyChecksum();
    } catch (RocksDBException e) {
      throw new StoreException("The inode store is damaged: " + e.getMessage(), e);
    }
  }

  /**
   * Returns a numeric RocksDB property of one family, such as {@code rocksdb.estimate-num-keys}; 0
   * if it is unknown, or the store is being closed.
   */
  public long property(Family family, String name) {
    synchronized (views) {
      if (closing) {
        return 0;
      }
      openViews++;
    }
    try {
      ColumnFamilyHandle handle = handles.get(family);
      // As text, because getLongProperty does not know the number of files in a level.
      return handle == null ? 0 : Long.parseUnsignedLong(db.getProperty(handle, name));
    } catch (RocksDBException e) {
      return 0;
    } finally {
      released();
    }
  }

  /** The size of the data files, including replaced ones that a cursor still holds. */
  public long diskBytes() {
    return sum("rocksdb.total-sst-files-size");
  }

  /** The flushes and compactions that are outstanding now. */
  public CompactionBacklog backlog() {
    return CompactionBacklog.of(this);
  }

  /** The size of the current data files. */
  public long bytes() {
    return sum("rocksdb.live-sst-files-size");
  }

  /** The estimated number of rows. */
  public long rows() {
    return sum("rocksdb.estimate-num-keys");
  }

  private long sum(String property) {
    return Arrays.stream(Family.values()).mapToLong(family -> property(family, property)).sum();
  }

  /** The number of lookups and scans that views have started. */
  public long viewReads() {
    return viewReads.sum();
  }

  public Path directory() {
    return directory;
  }

  /**
   * Closes the store. It first waits for open views, because closing RocksDB under a reader would
   * crash the process.
   *
   * @throws IllegalStateException if views are still held after the timeout; the store stays open
   */
  @Override
  public void close() {
    awaitViews();
    closeAll();
  }

  private void awaitViews() {
    long deadline = System.nanoTime() + VIEW_WAIT_NANOS;
    synchronized (views) {
      closing = true;
      while (openViews > 0) {
        long left = (deadline - System.nanoTime()) / 1_000_000;
        if (left <= 0) {
          throw new IllegalStateException(
              "The inode store cannot be closed: " + openViews + " views are still held");
        }
        try {
          views.wait(left);
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
          throw new IllegalStateException(
              "interrupted while waiting for readers of the inode store", e);
        }
      }
    }
  }

  private void closeAll() {
    // Handles before the database, the database before its options and cache.
    for (int i = resources.size() - 1; i >= 0; i--) {
      if (resources.get(i) instanceof ColumnFamilyHandle handle) {
        handle.close();
      }
    }
    if (db != null) {
      db.close();
    }
    for (int i = resources.size() - 1; i >= 0; i--) {
      AutoCloseable resource = resources.get(i);
      if (!(resource instanceof ColumnFamilyHandle)) {
        try {
          resource.close();
        } catch (Exception e) {
          throw new StoreException("Cannot close the inode store", e);
        }
      }
    }
    resources.clear();
  }
}
