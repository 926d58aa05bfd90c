package io.cadastre.journal.backup;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/**
 * A list of the paths of chunks that takes about 36 bytes for each, because one pruning can delete
 * a million of them. For one thread while it changes.
 */
final class ChunkPaths extends AbstractList<String> {
  private static final int HASH_BYTES = 32;
  private static final int PAGE_PATHS = 1 << 10;
  private static final HexFormat HEX = HexFormat.of();

  /** For each path, the part before the hash; the whole path if its name is not a hash. */
  private final List<String> prefixes = new ArrayList<>();

  private final List<byte[]> pages = new ArrayList<>();

  @Override
  public boolean add(String path) {
    int index = prefixes.size();
    if (index % PAGE_PATHS == 0) {
      pages.add(new byte[PAGE_PATHS * HASH_BYTES]);
    }
    String name = path.substring(path.lastIndexOf('/') + 1);
    if (!Manifest.isHash(name)) {
      return prefixes.add(path);
    }
    System.arraycopy(HEX.parseHex(name), 0, page(index), offset(index), HASH_BYTES);
    String directory = path.substring(0, path.length() - name.length());
    String previous = index == 0 ? "" : prefixes.get(index - 1);
    return prefixes.add(directory.equals(previous) ? previous : directory);
  }

  @Override
  public String get(int index) {
    String prefix = prefixes.get(index);
    return prefix.endsWith("/")
        ? prefix + HEX.formatHex(page(index), offset(index), offset(index) + HASH_BYTES)
        : prefix;
  }

  private byte[] page(int index) {
    return pages.get(index / PAGE_PATHS);
  }

  private static int offset(int index) {
    return index % PAGE_PATHS * HASH_BYTES;
  }

  @Override
  public int size() {
    return prefixes.size();
  }
}
