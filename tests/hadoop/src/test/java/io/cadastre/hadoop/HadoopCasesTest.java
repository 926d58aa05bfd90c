package io.cadastre.hadoop;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.hadoop.config.Settings;
import io.cadastre.server.testing.ClientCases;
import io.cadastre.server.testing.TestMaster;
import java.net.CookieHandler;
import java.net.CookieManager;
import java.net.URI;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.ExtendWith;

/** The shared client cases, through both transports of the Hadoop client. */
@ExtendWith(HadoopMaster.class) // Sets the login user, which Hadoop reads once for all tests.
public final class HadoopCasesTest extends ClientCases {
  @Override
  protected int port(TestMaster running) {
    return running.httpAddress().getPort();
  }

  private static FileSystem open(String address, String user) throws Exception {
    Configuration configuration = new Configuration();
    configuration.set(Settings.MASTERS, address);
    return FileSystem.newInstance(URI.create("cadastre:///"), configuration, user);
  }

  @Override
  protected void mkdir(String address, String user, String path) throws Exception {
    try (FileSystem files = open(address, user)) {
      files.mkdirs(new Path(path));

      // With a cookie handler, the client uses HttpURLConnection.
      CookieHandler.setDefault(new CookieManager());
      Path child = new Path(path, "child");
      files.mkdirs(child);
      assertThat(files.getFileStatus(child).getOwner()).isEqualTo(user);
    } finally {
      CookieHandler.setDefault(null);
    }
  }

  @TestFactory
  Stream<DynamicTest> globs() {
    return patterns("hadoop", this::expand);
  }

  private List<String> expand(String pattern) throws Exception {
    try (FileSystem files = open(address(), "admin")) {
      return Arrays.stream(files.globStatus(new Path(pattern)))
          .map(status -> status.getPath().toUri().getPath())
          .toList();
    }
  }
}
