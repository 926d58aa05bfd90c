package io.cadastre.server.cluster.backup;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.IoErrors;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.repository.RepositoryFiles;
import io.cadastre.core.repository.RepositoryUris;
import io.cadastre.journal.snapshot.TransferRate;
import io.cadastre.ufs.decorate.StoreRepository;
import io.cadastre.ufs.spi.UfsLocation;
import io.cadastre.ufs.spi.UnderFileSystems;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Opens repositories as this master is told to: with the options of the configured one, and within
 * one rate for all backups. Thread-safe.
 */
public final class Repositories implements AutoCloseable {
  private final UnderFileSystems stores;
  private final Duration deadline;
  private final Place configured;
  private final TransferRate rate;
  // Guarded by this.
  private RepositoryFiles open;

  /** What is done in a repository. */
  interface Use<T> {
    T in(RepositoryFiles files) throws IOException;
  }

  /**
   * Where one is.
   *
   * @param uri of a store, or a directory of this machine; empty for nowhere
   * @param options as a mount has them
   */
  public record Place(String uri, Map<String, String> options) {
    public Place {
      options = Map.copyOf(options);
    }
  }

  /**
   * @param deadline of each request
   * @param configured where the cluster backs itself up
   * @param bytesPerSecond that backups write and read
   */
  public Repositories(
      UnderFileSystems stores, Duration deadline, Place configured, long bytesPerSecond) {
    this.stores = stores;
    this.deadline = deadline;
    this.configured = configured;
    this.rate = new TransferRate(bytesPerSecond);
  }

  /** Where the cluster backs itself up. */
  public Place configured() {
    return configured;
  }

  /** Whether a place is the configured repository, and not the same URI at another endpoint. */
  boolean isConfigured(Place place) {
    return !configured.uri().isEmpty()
        && UfsLocation.parse(place.uri()).equals(UfsLocation.parse(configured.uri()))
        && (place.options().isEmpty() || place.options().equals(configured.options()));
  }

  /**
   * Opens one.
   *
   * @throws MetadataException as {@link StoreRepository#open}
   */
  RepositoryFiles open(Place place) {
    boolean asConfigured =
        place.options().isEmpty() && RepositoryUris.isWithin(place.uri(), configured.uri());
    return StoreRepository.open(
        stores, place.uri(), asConfigured ? configured.options() : place.options(), deadline);
  }

  /**
   * Does something in the configured repository, which stays open as long as it works.
   *
   * @throws MetadataException UNAVAILABLE if it does not; or what that threw
   */
  <T> T use(Use<T> use) {
    RepositoryFiles files = opened();
    boolean works = false;
    try {
      T result = use.in(files);
      works = true;
      return result;
    } catch (IOException e) {
      throw new MetadataException(
          ErrorCode.UNAVAILABLE,
          "The repository " + configured.uri() + " is not usable: " + IoErrors.text(e),
          e);
    } finally {
      if (!works) {
        close();
      }
    }
  }

  private synchronized RepositoryFiles opened() {
    if (open == null) {
      open = open(configured);
    }
    return open;
  }

  /** Whoever needs the configured repository after this opens it anew. */
  @Override
  public synchronized void close() {
    if (open != null) {
      open.close();
      open = null;
    }
  }

  /** These files for a backup, whose bytes wait for their turn. */
  RepositoryFiles rated(RepositoryFiles files) {
    return new Rated(files, rate);
  }

  /** The one form under which places are compared. */
  UfsLocation canonical(String uri) {
    return stores.canonical(uri);
  }

  private record Rated(RepositoryFiles files, TransferRate rate) implements RepositoryFiles {
    private void take(long bytes) throws IOException {
      try {
        rate.take(bytes);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException(
            "interrupted while the backup was waiting for its rate limit");
      }
    }

    @Override
    public List<Entry> list(String directory) throws IOException {
      return files.list(directory);
    }

    @Override
    public byte[] read(String file) throws IOException {
      byte[] bytes = files.read(file);
      take(bytes.length);
      return bytes;
    }

    @Override
    public boolean create(String file, byte[] content) throws IOException {
      take(content.length);
      return files.create(file, content);
    }

    @Override
    public void delete(String file) throws IOException {
      files.delete(file);
    }

    @Override
    public void repair(String file, byte[] content) throws IOException {
      take(content.length);
      files.repair(file, content);
    }

    @Override
    public String place(String file) {
      return files.place(file);
    }

    @Override
    public Optional<Path> directory() {
      return files.directory();
    }

    @Override
    public void close() {
      files.close();
    }
  }
}
