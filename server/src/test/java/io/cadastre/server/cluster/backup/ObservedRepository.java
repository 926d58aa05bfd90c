package io.cadastre.server.cluster.backup;

import io.cadastre.ufs.local.LocalUnderFileSystemFactory;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsFiles;
import io.cadastre.ufs.spi.UfsLocation;
import io.cadastre.ufs.spi.UfsSettings;
import io.cadastre.ufs.spi.UnderFileSystem;
import io.cadastre.ufs.spi.UnderFileSystemFactory;
import io.cadastre.ufs.spi.UnderFileSystems;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/** Local directories as repositories, with a hook that may delay or fail each request. */
final class ObservedRepository implements UnderFileSystemFactory {
  private final UnderFileSystemFactory local = new LocalUnderFileSystemFactory();
  private volatile BiConsumer<String, String> hook = (request, path) -> {};

  private final ReadWriteLock requests = new ReentrantReadWriteLock();

  interface Change {
    void run() throws IOException;
  }

  /** Changes the directory while no request is in flight. */
  void pause(Change change) throws IOException {
    requests.writeLock().lock();
    try {
      change.run();
    } finally {
      requests.writeLock().unlock();
    }
  }

  private <T> T send(String request, String path, Supplier<T> call) {
    hook.accept(request, path);
    requests.readLock().lock();
    try {
      return call.get();
    } finally {
      requests.readLock().unlock();
    }
  }

  UnderFileSystems stores() {
    return new UnderFileSystems(List.of(this));
  }

  /** The hook gets "list", "read", "create" or "delete", and the path. */
  void beforeEachRequest(BiConsumer<String, String> newHook) {
    hook = newHook;
  }

  @Override
  public Set<String> schemes() {
    return local.schemes();
  }

  @Override
  public UnderFileSystem create(UfsLocation location, UfsSettings settings) {
    return local.create(location, settings);
  }

  @Override
  public UfsFiles openFiles(UfsLocation location, UfsSettings settings) {
    UfsFiles files = local.openFiles(location, settings);
    return new UfsFiles() {
      @Override
      public String uriOf(String path) {
        return files.uriOf(path);
      }

      @Override
      public List<Entry> list(String directory, StoreDeadline deadline) {
        return send("list", directory, () -> files.list(directory, deadline));
      }

      @Override
      public byte[] read(String file, int maxBytes, StoreDeadline deadline) {
        return send("read", file, () -> files.read(file, maxBytes, deadline));
      }

      @Override
      public boolean create(String file, byte[] content, StoreDeadline deadline) {
        return send("create", file, () -> files.create(file, content, deadline));
      }

      @Override
      public void delete(String file, StoreDeadline deadline) {
        hook.accept("delete", file);
        files.delete(file, deadline);
      }

      @Override
      public void close() {
        files.close();
      }
    };
  }
}
