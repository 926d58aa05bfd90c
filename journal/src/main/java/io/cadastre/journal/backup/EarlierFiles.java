package io.cadastre.journal.backup;

import io.cadastre.core.repository.RepositoryFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * A read-only view of a repository without the files that were written after a point in time. The
 * store dates the files, so the view also excludes a forgery that claims to be older. Thread-safe.
 */
public record EarlierFiles(RepositoryFiles files, long millis) implements RepositoryFiles {
  @Override
  public List<Entry> list(String directory) throws IOException {
    return files.listAsOf(directory, millis);
  }

  @Override
  public byte[] read(String file) throws IOException {
    return files.readAsOf(file, millis);
  }

  @Override
  public boolean create(String file, byte[] content) throws IOException {
    throw readOnly(file);
  }

  @Override
  public void delete(String file) throws IOException {
    throw readOnly(file);
  }

  private IOException readOnly(String file) {
    return new IOException(place(file) + " cannot be changed as of an earlier time");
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
