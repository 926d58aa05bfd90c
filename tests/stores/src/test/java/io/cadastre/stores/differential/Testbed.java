package io.cadastre.stores.differential;

import io.cadastre.client.LoadOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountChanges;
import io.cadastre.client.MountOptions;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.inode.InodeAcls;
import io.cadastre.hadoop.CadastreFs;
import io.cadastre.server.state.cache.InodeAccess;
import io.cadastre.server.testing.TestMaster;
import java.io.IOException;
import java.net.URI;
import java.security.PrivilegedExceptionAction;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileContext;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.security.UserGroupInformation;

/** A master, a store and the Hadoop clients of both, which all runs on that store share. */
final class Testbed implements AutoCloseable {
  private static final URI CADASTRE = URI.create("cadastre:///");

  private final TestMaster master;
  private final MetadataClient admin;
  private final Store store;
  private final Configuration configuration = new Configuration();
  private final FileSystem bareFiles;
  private final FileContext bareContext;
  private final FileSystem cadastreFiles;
  private final FileContext cadastreContext;

  /** Hadoop caches file systems by user object, so this keeps ours apart from other tests'. */
  private final UserGroupInformation user;

  private int mounts;

  /**
   * @param settings override Hadoop's settings for the store's client
   */
  Testbed(java.nio.file.Path directory, Store store, Map<String, String> settings)
      throws IOException {
    this.store = store;
    user =
        UserGroupInformation.createRemoteUser(UserGroupInformation.getCurrentUser().getUserName());
    master =
        TestMaster.in(directory)
            .withInMemoryJournal()
            .withHttp()
            .with("cadastre.security.superuser", user.getUserName())
            .start();
    admin =
        MetadataClient.builder()
            .masters(master.address())
            .user(user.getUserName())
            .callTimeout(Duration.ofMinutes(2))
            .build();
    store.clientSettings().forEach(configuration::set);
    settings.forEach(configuration::set);
    configuration.set("fs.cadastre.masters", master.httpAddress().toString());
    configuration.set("fs.cadastre.timeout", "2m");
    configuration.set("fs.AbstractFileSystem.cadastre.impl", CadastreFs.class.getName());
    URI bare = store.reference().create(new Tree(new TreeMap<>())).resolve("/");
    bareFiles = asUser(() -> FileSystem.get(bare, configuration));
    bareContext = asUser(() -> FileContext.getFileContext(bare, configuration));
    cadastreFiles = asUser(() -> FileSystem.get(CADASTRE, configuration));
    cadastreContext = asUser(() -> FileContext.getFileContext(CADASTRE, configuration));
  }

  <T> T asUser(PrivilegedExceptionAction<T> action) throws IOException {
    try {
      return user.doAs(action);
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  Configuration configuration() {
    return configuration;
  }

  Store store() {
    return store;
  }

  Client bare(URI root) {
    return client(bareFiles, bareContext, root.getPath());
  }

  /** Mounts the root at a new path, with the default sync settings, and loads nothing. */
  Client mount(URI root) {
    return mount(root, MountOptions.DEFAULT.withProperties(store.mountOptions()));
  }

  /** Mounts a root that may have other mounts, with a sync interval that no test outlasts. */
  Client mountShared(Store owner, URI root) {
    Client mounted =
        mount(root, MountOptions.DEFAULT.withShared(true).withProperties(owner.mountOptions()));
    admin.setPolicy(
        mounted.root().toUri().getPath(),
        Map.of("cadastre.user.file.metadata.sync.interval", "1h"));
    return mounted;
  }

  private Client mount(URI root, MountOptions options) {
    String path = "/mount-" + ++mounts;
    MountOptions open = root.getScheme().startsWith("s3") ? options.withMode(0755) : options;
    admin.mount(path, root.toString(), open.withWritable(true));
    return client(cadastreFiles, cadastreContext, path);
  }

  void exclude(Client mounted, String names) {
    admin.updateMount(
        mounted.root().toUri().getPath(), MountChanges.NONE.withSet(Map.of("exclude", names)));
  }

  void makeReadOnly(Client mounted) {
    admin.updateMount(mounted.root().toUri().getPath(), MountChanges.NONE.withWritable(false));
  }

  void sync(Client mounted) {
    admin.loadMetadata(
        mounted.root().toUri().getPath(),
        LoadOptions.DEFAULT.withRecursive(true).withForce(true),
        progress -> {});
  }

  /** The permissions that an entry of a mount has in its store now. */
  InodeAccess access(Path path) {
    var status =
        admin
            .getStatus(path.toUri().getPath(), ReadOptions.DEFAULT.withSyncIntervalMillis(0))
            .value();
    return new InodeAccess(
        status.getOwner(), status.getGroup(), status.getMode(), InodeAcls.of(status.getAcl()));
  }

  void unmount(Client mounted) {
    admin.unmount(mounted.root().toUri().getPath());
  }

  private Client client(FileSystem files, FileContext context, String root) {
    return new Client(
        files, context, files.makeQualified(new Path(root)), store.kind() != Store.Kind.S3);
  }

  @Override
  public void close() throws IOException {
    try (master;
        admin) {
      FileSystem.closeAllForUGI(user);
    }
  }
}
