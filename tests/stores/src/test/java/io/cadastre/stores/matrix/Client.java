package io.cadastre.stores.matrix;

import com.google.common.base.CharMatcher;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The operations of the matrix, as a program would write them with one client library. */
interface Client {
  /** The size of a directory, and of an absent file. */
  long NO_SIZE = -1;

  /** An entry of a listing, with the library's own type of path. */
  record Entry(Object path, long size) {
    @Override
    public String toString() {
      return path + " " + size;
    }
  }

  long size(String file) throws IOException;

  Stream<Entry> list(String directory) throws IOException;

  /** Lists a subtree. The result may include its directories. */
  Stream<Entry> listRecursively(String directory) throws IOException;

  /** Lists one level for each component that has a wildcard, as the last one always does. */
  default Stream<Entry> glob(String directory, String pattern) throws IOException {
    String[] parts = pattern.split("/", 2);
    if (!parts[0].contains("*")) {
      return glob(directory + "/" + parts[0], parts[1]);
    }
    PathMatcher matcher = FileSystems.getDefault().getPathMatcher("glob:**/" + parts[0]);
    List<Entry> found = new ArrayList<>();
    try (Stream<Entry> entries = list(directory)) {
      for (Entry entry :
          entries.filter(each -> matcher.matches(Path.of(each.path().toString()))).toList()) {
        if (parts.length == 1) {
          found.add(entry);
        } else if (entry.size() == NO_SIZE) {
          glob(entry.path().toString(), parts[1]).forEach(found::add);
        }
      }
    }
    return found.stream();
  }

  /** Cadastre also lists the entries that match only the first components of a pattern. */
  static Stream<Entry> lastLevel(Stream<Entry> matches, String directory, String pattern) {
    CharMatcher slash = CharMatcher.is('/');
    int depth = slash.countIn(directory + "/" + pattern);
    return matches.filter(entry -> slash.countIn(entry.path().toString()) == depth);
  }

  default long totalBytes(String directory) throws IOException {
    return listRecursively(directory).mapToLong(entry -> Math.max(0, entry.size())).sum();
  }

  byte[] read(String file) throws IOException;

  void create(String file, byte[] contents) throws IOException;

  void rename(String file, String target) throws IOException;

  void delete(String file) throws IOException;
}
