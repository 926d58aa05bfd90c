package io.cadastre.ufs.decorate;

import io.cadastre.core.repository.ObjectLock;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsFiles;
import java.util.List;
import java.util.function.Supplier;

/** Puts one trait around every request to the files of a store. */
abstract class WrappedFiles implements UfsFiles {
  final UfsFiles files;

  WrappedFiles(UfsFiles files) {
    this.files = files;
  }

  /** Sends a request. */
  abstract <T> T request(Supplier<T> request, StoreDeadline deadline);

  @Override
  public String uriOf(String path) {
    return files.uriOf(path);
  }

  @Override
  public List<Entry> list(String directory, StoreDeadline deadline) {
    return request(() -> files.list(directory, deadline), deadline);
  }

  @Override
  public byte[] read(String file, int mostBytes, StoreDeadline deadline) {
    return request(() -> files.read(file, mostBytes, deadline), deadline);
  }

  @Override
  public boolean create(String file, byte[] content, StoreDeadline deadline) {
    return request(() -> files.create(file, content, deadline), deadline);
  }

  @Override
  public List<Entry> listAsOf(String directory, long millis, StoreDeadline deadline) {
    return request(() -> files.listAsOf(directory, millis, deadline), deadline);
  }

  @Override
  public byte[] readAsOf(String file, long millis, int maxBytes, StoreDeadline deadline) {
    return request(() -> files.readAsOf(file, millis, maxBytes, deadline), deadline);
  }

  @Override
  public boolean createLocked(
      String file, byte[] content, ObjectLock lock, StoreDeadline deadline) {
    return request(() -> files.createLocked(file, content, lock, deadline), deadline);
  }

  @Override
  public void lock(String file, ObjectLock lock, StoreDeadline deadline) {
    request(
        () -> {
          files.lock(file, lock, deadline);
          return true;
        },
        deadline);
  }

  @Override
  public void delete(String file, StoreDeadline deadline) {
    request(
        () -> {
          files.delete(file, deadline);
          return true;
        },
        deadline);
  }
}
