package io.cadastre.ufs.decorate;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.mount.MountOption;
import io.cadastre.core.repository.ObjectLock;
import io.cadastre.core.repository.RepositoryFiles;
import io.cadastre.ufs.spi.SecretOptions;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsFiles;
import io.cadastre.ufs.spi.UfsSettings;
import io.cadastre.ufs.spi.UnderFileSystems;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** A repository in a store. Thread-safe. */
public final class StoreRepository implements RepositoryFiles {
  private static final int MAX_REQUESTS = 8;

  private final UfsFiles files;
  private final Duration deadline;

  private StoreRepository(UfsFiles files, Duration deadline) {
    this.files = files;
    this.deadline = deadline;
  }

  /**
   * Opens one; asks its store for nothing yet.
   *
   * @param uri of a store, or a directory of this machine
   * @param options as a mount has them: a secret is a reference
   * @param deadline of each request
   * @throws io.cadastre.core.error.MetadataException INVALID_ARGUMENT for a URI, scheme or option
   *     that is not known; STORE_REFUSED for a secret that cannot be read here; UNSUPPORTED for a
   *     store that keeps no files of Cadastre
   */
  public static StoreRepository open(
      UnderFileSystems stores, String uri, Map<String, String> options, Duration deadline) {
    options.forEach((name, value) -> SecretOptions.check(name, value, stores.secretOptions()));
    List<MountOption> references =
        options.entrySet().stream()
            .map(option -> new MountOption(option.getKey(), option.getValue()))
            .toList();
    UfsFiles opened =
        stores.openFiles(
            uri, UfsSettings.of(SecretOptions.resolve(references, stores.secretOptions())));
    return new StoreRepository(new DeadlineFiles(opened, MAX_REQUESTS), deadline);
  }

  private StoreDeadline deadline() {
    return StoreDeadline.after(deadline);
  }

  private <T> T ask(String path, Supplier<T> request) throws IOException {
    try {
      return request.get();
    } catch (UfsException e) {
      if (e.kind() == UfsException.Kind.ABSENT) {
        throw new NoSuchFileException(place(path));
      }
      throw new IOException(e.getMessage(), e);
    }
  }

  @Override
  public List<Entry> list(String directory) throws IOException {
    return entries(ask(directory, () -> files.list(directory, deadline())));
  }

  @Override
  public List<Entry> listAsOf(String directory, long millis) throws IOException {
    return entries(ask(directory, () -> files.listAsOf(directory, millis, deadline())));
  }

  private static List<Entry> entries(List<UfsFiles.Entry> listed) {
    return listed.stream()
        .map(entry ->
            new Entry(
                entry.name(),
                entry.isDirectory(),
                entry.bytes(),
                entry.modifiedMillis(),
                entry.isArchived()))
        .toList();
  }

  @Override
  public byte[] read(String file) throws IOException {
    return ask(file, () -> files.read(file, MAX_BYTES, deadline()));
  }

  @Override
  public boolean create(String file, byte[] content) throws IOException {
    return ask(file, () -> files.create(file, content, deadline()));
  }

  @Override
  public byte[] readAsOf(String file, long millis) throws IOException {
    return ask(file, () -> files.readAsOf(file, millis, MAX_BYTES, deadline()));
  }

  @Override
  public boolean createLocked(String file, byte[] content, ObjectLock lock) throws IOException {
    return locking(file, () -> files.createLocked(file, content, lock, deadline()));
  }

  @Override
  public void lock(String file, ObjectLock lock) throws IOException {
    locking(
        file,
        () -> {
          files.lock(file, lock, deadline());
          return true;
        });
  }

  private boolean locking(String file, Supplier<Boolean> request) throws IOException {
    try {
      return ask(file, request);
    } catch (IOException e) {
      if (e.getCause() instanceof UfsException cause
          && cause.kind() == UfsException.Kind.UNSUPPORTED) {
        throw new MetadataException(ErrorCode.UNSUPPORTED, e.getMessage(), e);
      }
      throw e;
    }
  }

  @Override
  public void delete(String file) throws IOException {
    ask(
        file,
        () -> {
          files.delete(file, deadline());
          return true;
        });
  }

  @Override
  public String place(String file) {
    return files.uriOf(file);
  }

  @Override
  public void close() {
    files.close();
  }
}
