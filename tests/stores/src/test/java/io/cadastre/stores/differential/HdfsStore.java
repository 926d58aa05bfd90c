package io.cadastre.stores.differential;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cadastre.ufs.hdfs.TestCluster;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.permission.AclEntry;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.hdfs.protocol.HdfsFileStatus;

/** Directories in the JVM's shared HDFS mini cluster. */
final class HdfsStore implements Store {
  /** HDFS never overwrites bytes in place, so this identifies a content unless calls truncate. */
  private record Version(long fileId, long length) {}

  private final TestCluster cluster;
  private final Map<Version, String> contents = new HashMap<>();

  HdfsStore() throws IOException {
    cluster = TestCluster.shared();
  }

  @Override
  public Kind kind() {
    return Kind.HDFS;
  }

  @Override
  public Map<String, String> clientSettings() {
    Map<String, String> settings = new HashMap<>(TestCluster.QUICK_CLOSE);
    settings.put("dfs.replication", "1");
    return settings;
  }

  @Override
  public Map<String, String> mountOptions() {
    Map<String, String> options = new HashMap<>(clientSettings());
    options.put("hdfs.proxy.user", "false");
    return options;
  }

  @Override
  public URI create(Tree tree) throws IOException {
    String root = cluster.newRoot();
    for (Map.Entry<String, Tree.Entry> entry : tree.entries().entrySet()) {
      Path path = new Path(root, entry.getKey());
      FsPermission mode = new FsPermission(entry.getValue().mode());
      if (entry.getKey().endsWith("/")) {
        FileSystem.mkdirs(cluster.files(), path, mode);
      } else {
        try (OutputStream out = FileSystem.create(cluster.files(), path, mode)) {
          out.write(entry.getValue().content().getBytes(UTF_8));
        }
      }
    }
    return URI.create("hdfs://" + cluster.authority() + root);
  }

  @Override
  public void protect(URI root, String path, Scenario.Protection protection) throws IOException {
    Path entry = new Path(root.getPath(), path);
    if (protection == Scenario.Protection.OTHER_GROUP) {
      cluster.files().setOwner(entry, null, Scenario.Protection.GROUP);
    } else {
      cluster.files().modifyAclEntries(entry, AclEntry.parseAclSpec(protection.acl(), true));
    }
  }

  @Override
  public Tree read(URI root) throws IOException {
    SortedMap<String, Tree.Entry> entries = new TreeMap<>();
    collect(root.getPath() + "/", "", entries);
    return new Tree(entries);
  }

  /** Calls the name node without RPC. One page holds any directory of this test. */
  private void collect(String root, String prefix, Map<String, Tree.Entry> entries)
      throws IOException {
    for (HdfsFileStatus status :
        cluster
            .cluster()
            .getNameNodeRpc()
            .getListing(root + prefix, HdfsFileStatus.EMPTY_NAME, false)
            .getPartialListing()) {
      String path = prefix + status.getLocalName();
      int mode = status.getPermission().toShort();
      if (status.isDirectory()) {
        entries.put(path + "/", new Tree.Entry("", mode, false));
        collect(root, path + "/", entries);
      } else {
        entries.put(path, new Tree.Entry(content(root + path, status), mode, false));
      }
    }
  }

  private String content(String path, HdfsFileStatus status) throws IOException {
    Version version = new Version(status.getFileId(), status.getLen());
    if (!contents.containsKey(version)) {
      try (InputStream in = cluster.files().open(new Path(path))) {
        contents.put(version, new String(in.readAllBytes(), UTF_8));
      }
    }
    return contents.get(version);
  }

  @Override
  public void delete(URI root) throws IOException {
    cluster.files().delete(new Path(root.getPath()), true);
    contents.clear();
  }
}
