package io.cadastre.journal.backup;

import io.cadastre.core.repository.RepositoryFiles;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;

/** A repository in memory, in which a long listing fails as it does in a slow store. */
final class InMemoryFiles implements RepositoryFiles {
  /** The modification time of every file. */
  static final long MODIFIED_MILLIS = 1_000;

  final NavigableMap<String, byte[]> contents = new ConcurrentSkipListMap<>();

  /** The files that a lifecycle rule has moved to an archive storage class. */
  final Set<String> archived = ConcurrentHashMap.newKeySet();

  private final int maxEntries;
  private volatile Consumer<String> beforeCreate = file -> {};

  InMemoryFiles(int maxEntries) {
    this.maxEntries = maxEntries;
  }

  void beforeCreate(Consumer<String> hook) {
    beforeCreate = hook;
  }

  @Override
  public List<Entry> list(String directory) throws IOException {
    String prefix = directory.isEmpty() ? "" : directory + "/";
    List<Entry> entries = new ArrayList<>();
    var file = contents.ceilingEntry(prefix);
    while (file != null && file.getKey().startsWith(prefix)) {
      String[] names = file.getKey().substring(prefix.length()).split("/", 2);
      boolean isDirectory = names.length > 1;
      entries.add(
          new Entry(
              names[0],
              isDirectory,
              isDirectory ? 0 : file.getValue().length,
              MODIFIED_MILLIS,
              !isDirectory && archived.contains(file.getKey())));
      file = contents.higherEntry(prefix + names[0] + (isDirectory ? "/~" : ""));
    }
    if (entries.size() > maxEntries) {
      throw new IOException("the listing of " + directory + " timed out");
    }
    return entries;
  }

  @Override
  public byte[] read(String file) throws IOException {
    byte[] content = contents.get(file);
    if (content == null) {
      throw new NoSuchFileException(file);
    }
    if (archived.contains(file)) {
      throw new IOException(file + " is archived");
    }
    return content.clone();
  }

  @Override
  public boolean create(String file, byte[] content) throws IOException {
    beforeCreate.accept(file);
    if (content.length > MAX_BYTES) {
      throw new IOException(file + " is too large");
    }
    return contents.putIfAbsent(file, content.clone()) == null;
  }

  @Override
  public void delete(String file) {
    contents.remove(file);
    archived.remove(file);
  }

  @Override
  public String place(String file) {
    return file;
  }
}
