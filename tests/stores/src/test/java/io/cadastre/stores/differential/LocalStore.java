package io.cadastre.stores.differential;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cadastre.server.testing.Trees;
import io.cadastre.ufs.testing.Setfacl;
import io.cadastre.ufs.testing.StoreDirectory;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.hadoop.fs.local.RawLocalFs;

/** A local directory. Its bare client is the raw one, which writes no checksum files. */
record LocalStore(Path directory) implements Store {
  private static final String MODE = "unix:mode";

  @Override
  public Kind kind() {
    return Kind.LOCAL;
  }

  @Override
  public Map<String, String> clientSettings() {
    return Map.of(
        "fs.file.impl",
        ForklessFileSystem.class.getName(),
        "fs.AbstractFileSystem.file.impl",
        (StoreDirectory.isOnNfs() ? ForklessFileSystem.Context.class : RawLocalFs.class).getName());
  }

  @Override
  public Map<String, String> mountOptions() {
    return Map.of();
  }

  @Override
  public URI create(Tree tree) throws IOException {
    Path root = Files.createTempDirectory(directory, "root-");
    for (Map.Entry<String, Tree.Entry> entry : tree.entries().entrySet()) {
      Path path = root.resolve(entry.getKey());
      if (entry.getKey().endsWith("/")) {
        Files.createDirectory(path);
      } else {
        Files.writeString(path, entry.getValue().content());
      }
      Files.setAttribute(path, MODE, entry.getValue().mode());
    }
    return URI.create("file://" + root);
  }

  /** Only root can choose any group, and only Linux has these ACLs. */
  @Override
  public void protect(URI root, String path, Scenario.Protection protection) throws IOException {
    Path entry = Path.of(root).resolve(path);
    if (protection != Scenario.Protection.OTHER_GROUP) {
      if (System.getProperty("os.name").equals("Linux")) {
        Setfacl.set(entry, protection.acl());
      }
    } else if (System.getProperty("user.name").equals("root")) {
      Files.setAttribute(entry, "unix:gid", Integer.valueOf(Scenario.Protection.GROUP));
    }
  }

  @Override
  public Tree read(URI root) throws IOException {
    Path top = Path.of(root);
    SortedMap<String, Tree.Entry> entries = new TreeMap<>();
    try (Stream<Path> paths = Files.walk(top)) {
      for (Path path : paths.skip(1).toList()) {
        boolean isDirectory = Files.isDirectory(path);
        int mode = (int) Files.getAttribute(path, MODE) & 0777;
        entries.put(
            top.relativize(path) + (isDirectory ? "/" : ""),
            new Tree.Entry(
                isDirectory ? "" : new String(Files.readAllBytes(path), UTF_8), mode, false));
      }
    }
    return new Tree(entries);
  }

  @Override
  public void delete(URI root) throws IOException {
    Trees.delete(Path.of(root));
  }
}
