package io.cadastre.stores.differential;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Options;

/**
 * Random calls on a mount with exclusions. After each one, the store still has all excluded files,
 * and has no new one. In the end, the mount shows exactly the rest of the store.
 */
final class ExclusionsRun {
  private static final List<String> NAMES = List.of("a", "b", "c", "_temporary", ".snap1");
  private static final int FILES = 14;
  private static final int CALLS = 15;

  private final Testbed testbed;
  private final Random random;
  private final List<String> history = new ArrayList<>();

  ExclusionsRun(Testbed testbed, long seed) {
    this.testbed = testbed;
    this.random = new Random(seed * 0x9E3779B97F4A7C15L);
    history.add("seed " + seed);
  }

  private static boolean isExcluded(String path) {
    return path.contains("_temporary") || path.contains(".snap");
  }

  private String directory() {
    return random
        .ints(1 + random.nextInt(3), 0, NAMES.size())
        .mapToObj(NAMES::get)
        .collect(Collectors.joining("/"));
  }

  private Tree tree() {
    boolean modes = testbed.store().kind() != Store.Kind.S3;
    SortedMap<String, Tree.Entry> entries = new TreeMap<>();
    for (int file = 0; file < FILES; file++) {
      String path = directory() + (random.nextInt(5) == 0 ? "/.snapshot" : "/file") + file;
      entries.put(path, new Tree.Entry("contents " + file, modes ? 0644 : 0, false));
      for (String above = Tree.parent(path); !above.isEmpty(); above = Tree.parent(above)) {
        entries.put(above + "/", new Tree.Entry("", modes ? 0755 : 0, false));
      }
    }
    return new Tree(entries);
  }

  void check() throws IOException {
    Tree tree = tree();
    URI root = testbed.store().create(tree);
    Client client = testbed.mount(root);
    if (random.nextBoolean()) {
      history.add("load before the exclusion");
      testbed.sync(client);
    }
    testbed.exclude(client, "_temporary, .snap*");
    for (int call = 0; call < CALLS; call++) {
      call(client);
      assertThat(excludedFiles(testbed.store().read(root)))
          .as("%s", history)
          .isEqualTo(excludedFiles(tree));
    }
    List<String> visible =
        testbed.store().read(root).paths().stream().filter(path -> !isExcluded(path)).toList();
    assertThat(list(client, "")).as("%s", history).containsExactlyInAnyOrderElementsOf(visible);
    testbed.sync(client);
    assertThat(list(client, ""))
        .as("after a sync: %s", history)
        .containsExactlyInAnyOrderElementsOf(visible);
    testbed.unmount(client);
    testbed.store().delete(root);
  }

  private static List<String> excludedFiles(Tree tree) {
    return tree.files().stream()
        .filter(ExclusionsRun::isExcluded)
        .map(file -> tree.entries().get(file).content())
        .sorted()
        .toList();
  }

  private static List<String> list(Client client, String directory) throws IOException {
    List<String> paths = new ArrayList<>();
    for (FileStatus entry : client.files().listStatus(client.at(directory))) {
      String path = Tree.child(directory, entry.getPath().getName());
      paths.add(path);
      paths.addAll(entry.isDirectory() ? list(client, path) : List.of());
    }
    return paths;
  }

  private void call(Client client) {
    int kind = random.nextInt(6);
    String path = directory();
    String other = directory();
    history.add(kind + " " + path + " " + other);
    try {
      switch (kind) {
        case 0 -> client.files().delete(client.at(path), true);
        case 1 -> client.files().delete(client.at(path), false);
        case 2 -> client.files().rename(client.at(path), client.at(other));
        case 3 ->
            client.context().rename(client.at(path), client.at(other), Options.Rename.OVERWRITE);
        case 4 ->
            assertThat(client.files().mkdirs(client.at(path)) && isExcluded(path))
                .as("%s", history)
                .isFalse();
        default ->
            assertThat(client.files().exists(client.at(path)) && isExcluded(path))
                .as("%s", history)
                .isFalse();
      }
    } catch (IOException e) {
      history.add("refused: " + e.getMessage());
    }
  }
}
