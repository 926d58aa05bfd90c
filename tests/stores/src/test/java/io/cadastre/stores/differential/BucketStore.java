package io.cadastre.stores.differential;

import io.cadastre.ufs.s3.S3Server;
import java.net.URI;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Prefixes of a bucket, whose own client is s3a. Subclasses run the server. */
abstract class BucketStore implements Store {
  private final Path directory;
  private int roots;

  BucketStore(Path directory) {
    this.directory = directory;
  }

  abstract URI endpoint();

  abstract String bucket();

  abstract void write(String key, Tree.Entry entry);

  /** The objects whose keys start with a prefix. */
  abstract SortedMap<String, Tree.Entry> objects(String prefix);

  abstract void remove(String key);

  @Override
  public final Kind kind() {
    return Kind.S3;
  }

  @Override
  public Map<String, String> clientSettings() {
    Map<String, String> settings = new HashMap<>();
    settings.put("fs.s3a.endpoint", endpoint().toString());
    settings.put("fs.s3a.endpoint.region", "us-east-1");
    settings.put("fs.s3a.path.style.access", "true");
    settings.put(
        "fs.s3a.aws.credentials.provider", "org.apache.hadoop.fs.s3a.SimpleAWSCredentialsProvider");
    settings.put("fs.s3a.access.key", S3Server.KEY_ID);
    settings.put("fs.s3a.secret.key", S3Server.SECRET);
    settings.put("fs.s3a.buffer.dir", directory.resolve("s3a").toString());
    settings.put("fs.s3a.input.stream.type", "classic");
    settings.put("fs.s3a.audit.enabled", "false");
    // Otherwise s3a copies with the SDK's asynchronous client, which is not on the class path.
    settings.put("fs.s3a.multipart.uploads.enabled", "false");
    return settings;
  }

  /** About half of the directories that have children get no marker. */
  @Override
  public final URI create(Tree tree) {
    String prefix = "root-" + ++roots;
    write(prefix + "/", new Tree.Entry("", 0, false));
    tree.entries()
        .forEach((key, entry) -> {
          boolean implied =
              key.endsWith("/") && tree.hasChildren(Tree.parent(key)) && key.hashCode() % 2 == 0;
          if (!implied) {
            write(prefix + "/" + key, entry);
          }
        });
    return URI.create("s3a://" + bucket() + "/" + prefix);
  }

  /** A directory is the same with and without a marker. */
  @Override
  public final Tree read(URI root) {
    String prefix = prefix(root);
    SortedMap<String, Tree.Entry> entries = new TreeMap<>();
    objects(prefix)
        .forEach((fullKey, entry) -> {
          String key = fullKey.substring(prefix.length());
          entries.put(key, entry);
          for (String above = Tree.parent(key); !above.isEmpty(); above = Tree.parent(above)) {
            entries.putIfAbsent(above + "/", new Tree.Entry("", 0, false));
          }
        });
    entries.remove("");
    return new Tree(entries);
  }

  @Override
  public final void delete(URI root) {
    objects(prefix(root)).keySet().forEach(this::remove);
  }

  private static String prefix(URI root) {
    return root.getPath().substring(1) + "/";
  }
}
