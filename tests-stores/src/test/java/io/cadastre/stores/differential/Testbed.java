package io.cadastre.stores.differential;

import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.hadoop.CadastreFs;
import io.cadastre.server.testing.TestMaster;
import java.io.IOException;
import java.net.URI;
import java.security.PrivilegedExceptionAction;
import java.time.Duration;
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
  private final FileSystem bareFiles;
  private final FileContext bareContext;
  private final FileSystem cadastreFiles;
  private final FileContext cadastreContext;

  /** Hadoop caches file systems by user object, so this keeps ours apart from other tests'. */
  private final UserGroupInformation user;

  private int mounts;

  Testbed(java.nio.file.Path directory, Store store) throws IOException, InterruptedException {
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
    Configuration configuration = new Configuration();
    store.clientSettings().forEach(configuration::set);
    configuration.set("fs.cadastre.masters", master.httpAddress().toString());
    configuration.set("fs.cadastre.timeout", "2m");
    configuration.set("fs.AbstractFileSystem.cadastre.impl", CadastreFs.class.getName());
    URI bare = store.create(new Tree(new TreeMap<>())).resolve("/");
    bareFiles = asUser(() -> FileSystem.get(bare, configuration));
    bareContext = asUser(() -> FileContext.getFileContext(bare, configuration));
    cadastreFiles = asUser(() -> FileSystem.get(CADASTRE, configuration));
    cadastreContext = asUser(() -> FileContext.getFileContext(CADASTRE, configuration));
  }

  private <T> T asUser(PrivilegedExceptionAction<T> action)
      throws IOException, InterruptedException {
    return user.doAs(action);
  }

  Store store() {
    return store;
  }

  Client bare(URI root) {
    return client(bareFiles, bareContext, root.getPath());
  }

  /** Mounts the root at a new path, with the default sync settings, and loads nothing. */
  Client mount(URI root) {
    String path = "/mount-" + ++mounts;
    admin.mount(
        path,
        root.toString(),
        MountOptions.DEFAULT.withWritable(true).withProperties(store.mountOptions()));
    return client(cadastreFiles, cadastreContext, path);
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
