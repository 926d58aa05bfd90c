package io.cadastre.server.sync;

import static org.awaitility.Awaitility.await;

import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.LoadOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.api.proto.LoadMetadataProgress;
import io.cadastre.core.api.proto.LoadType;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.PutSyncMark.Depth;
import io.cadastre.server.sync.freshness.Marks;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.testing.MemoryStore;
import io.cadastre.ufs.testing.StoreOperation;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** A master that caches, with a store in memory mounted at `/m`. Used by one thread. */
public final class SyncFixture implements AutoCloseable {
  public static final LoadOptions ALL = LoadOptions.DEFAULT.withRecursive(true);
  public static final LoadOptions ALL_AGAIN = ALL.withForce(true);
  static final ReadOptions AT_ONCE = ReadOptions.DEFAULT.withSyncIntervalMillis(0);

  private static final ReadOptions KNOWN = ReadOptions.DEFAULT.withLoadType(LoadType.NEVER);

  private final String name = "sync-" + UUID.randomUUID();
  public final MemoryStore store = MemoryStore.named(name);
  public final TestMaster master;
  final List<String> differences = new ArrayList<>();
  public MetadataClient client;

  public SyncFixture(Path directory) {
    master = TestMaster.in(directory).withInMemoryJournal().caching();
  }

  public SyncFixture with(String key, String value) {
    master.with(key, value);
    return this;
  }

  public SyncFixture start() {
    return start(MountOptions.DEFAULT);
  }

  SyncFixture start(MountOptions options) {
    master.start();
    client = master.client();
    client.mount("/m", store.uri(), options);
    return this;
  }

  public LoadMetadataProgress load(String path, LoadOptions options) {
    differences.clear();
    return client.loadMetadata(
        path, options, progress -> differences.addAll(progress.getDifferencesList()));
  }

  /** Makes the listings of /m and below too old for every positive interval. */
  void expireMarks() {
    await().until(() -> master.marksWaiting() == 0);
    List<FileStatus> entries = new ArrayList<>(List.of(client.getStatus("/m", KNOWN).value()));
    try (ListStream pages =
        client.list("/m", ListOptions.DEFAULT.withRecursive(true).withRead(KNOWN))) {
      pages.forEachRemaining(page -> entries.addAll(page.entries()));
    }
    long index = master.stateIndex();
    List<JournalRecord> marks = new ArrayList<>();
    marks.add(Records.mark(Depth.ALL, entries.get(0).getId(), Marks.OLDEST_MILLIS, index));
    entries.stream()
        .filter(entry -> entry.getKind() == InodeKind.DIRECTORY)
        .forEach(entry ->
            marks.add(Records.mark(Depth.CHILDREN, entry.getId(), Marks.OLDEST_MILLIS, index)));
    master.journal(marks);
  }

  /** The number of loaded files at and below a path. */
  public long knownFiles(String path) {
    return client.count(path, KNOWN).value().getFiles();
  }

  FileStatus stat(String path) {
    return client.getStatus(path).value();
  }

  boolean exists(String path) {
    return client.exists(path).value();
  }

  /** Unlike {@link #exists}, it does not load the path. */
  boolean isKnown(String path) {
    return client.exists(path, KNOWN).value();
  }

  /** Names in a directory, as known. */
  List<String> names(String path) {
    return names(path, ReadOptions.DEFAULT);
  }

  List<String> names(String path, ReadOptions options) {
    List<String> names = new ArrayList<>();
    try (ListStream pages = client.list(path, ListOptions.DEFAULT.withRead(options))) {
      pages.forEachRemaining(page -> page.entries().forEach(entry -> names.add(entry.getName())));
    }
    return names;
  }

  @Override
  public void close() {
    master.close();
    MemoryStore.forget(name);
  }

  /** The next rename removes its destination, as a plug-in may, and then all renames are denied. */
  void failRenameHalfway(String destination) {
    store
        .faults()
        .on(StoreOperation.RENAME)
        .times(1)
        .run(() -> {
          store.remove(destination);
          throw new UfsException(UfsException.Kind.DENIED, "denied").afterChange("half done");
        });
    store.faults().on(StoreOperation.RENAME).fail(UfsException.Kind.DENIED);
  }
}
