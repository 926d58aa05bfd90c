package io.cadastre.hadoop;

import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountChanges;
import io.cadastre.client.MountOptions;
import io.cadastre.hadoop.config.Settings;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.server.testing.Trees;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.security.UserGroupInformation;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.StoreScope;

/** One master for all tests of this module, with a local directory mounted at {@code /data}. */
public final class HadoopMaster implements BeforeAllCallback {
  /** Everybody is this user, who may do everything. */
  private static final String USER = "admin";

  private static Running running;

  /** What is started first and closed last. */
  private static final class Running implements AutoCloseable {
    private final Path directory;
    private final TestMaster master;

    Running() throws IOException {
      // An earlier test of this JVM may have logged in already.
      UserGroupInformation.setLoginUser(UserGroupInformation.createRemoteUser(USER));
      directory = Files.createTempDirectory("cadastre-hadoop-");
      Path store = Files.createDirectory(directory.resolve("store"));
      master = TestMaster.in(directory).withHttp().start();
      master.client().mount("/data", "file://" + store, MountOptions.DEFAULT.withWritable(true));
      running = this;
    }

    @Override
    public void close() throws IOException {
      master.close();
      Trees.delete(directory);
    }
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    context
        .getStore(StoreScope.LAUNCHER_SESSION, Namespace.GLOBAL)
        .getOrComputeIfAbsent(
            Running.class,
            key -> {
              try {
                return new Running();
              } catch (IOException e) {
                throw new IllegalStateException("No master", e);
              }
            });
  }

  /** What an engine is configured with. */
  static Configuration configuration() {
    Configuration configuration = new Configuration();
    configuration.set(Settings.MASTERS, httpAddress());
    return configuration;
  }

  /** host:port of the master's HTTP port. */
  static String httpAddress() {
    String place = running.master.place();
    return "127.0.0.1" + place.substring(place.lastIndexOf(':'));
  }

  /** host:port of its port for gRPC. */
  static String clientAddress() {
    return running.master.address();
  }

  static MetadataClient client() {
    return running.master.client();
  }

  /** For files of the tests. */
  static Path directory() {
    return running.directory;
  }

  /** Creates a local directory, and mounts it at the same path in the namespace. */
  static Path mountAtItsOwnPath(String name) throws IOException {
    Path store = Files.createDirectory(running.directory.resolve(name));
    try (FileSystem files = FileSystem.newInstance(URI.create("cadastre:///"), configuration())) {
      files.mkdirs(new org.apache.hadoop.fs.Path(running.directory.toString()));
    }
    MountOptions writable = MountOptions.DEFAULT.withWritable(true);
    running.master.client().mount(store.toString(), "file://" + store, writable);
    return store;
  }

  /** Mounts a directory that is mounted already. */
  static void mountAgain(String path, Path store) {
    running
        .master
        .client()
        .mount(path, "file://" + store, MountOptions.DEFAULT.withWritable(true).withShared(true));
  }

  /** What is mounted. */
  static void exclude(String mountPoint, String names) {
    running
        .master
        .client()
        .updateMount(mountPoint, MountChanges.NONE.withSet(Map.of("exclude", names)));
  }

  static Path store() {
    return running.directory.resolve("store");
  }
}
