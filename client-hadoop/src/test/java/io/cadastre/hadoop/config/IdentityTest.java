package io.cadastre.hadoop.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpServer;
import io.cadastre.core.testing.Needs;
import io.cadastre.core.testing.Tool;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.security.PrivilegedExceptionAction;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.security.UserGroupInformation;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whom the requests of an engine with a token name. */
@Needs(Tool.JAVA_17)
class IdentityTest {
  private static final byte[] STATUS =
      "{\"path\":\"/t\",\"type\":\"directory\",\"size\":0,\"mode\":\"0755\",\"modifiedMillis\":7}"
          .getBytes(StandardCharsets.UTF_8);

  private final Configuration configuration = new Configuration();
  private final UserGroupInformation engine =
      UserGroupInformation.createUserForTesting("hive", new String[] {"engines"});
  private HttpServer master;
  private volatile Headers received;

  @BeforeEach
  void start(@TempDir java.nio.file.Path directory) throws IOException {
    master = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    master.createContext(
        "/",
        exchange -> {
          received = exchange.getRequestHeaders();
          exchange.getResponseHeaders().set("Cadastre-Epoch", "1 c c");
          exchange.sendResponseHeaders(200, STATUS.length);
          exchange.getResponseBody().write(STATUS);
          exchange.close();
        });
    master.start();
    configuration.set(Settings.MASTERS, "127.0.0.1:" + master.getAddress().getPort());
    configuration.set(Settings.TOKEN, "file:" + Files.writeString(directory.resolve("t"), "t0ken"));
  }

  @AfterEach
  void stop() {
    master.stop(0);
  }

  private UserGroupInformation proxy(String name) {
    return UserGroupInformation.createProxyUserForTesting(name, engine, new String[] {"staff"});
  }

  /** The user in a request of this user's cached file system. */
  private String namedBy(UserGroupInformation user) throws Exception {
    FileSystem files =
        user.doAs(
            (PrivilegedExceptionAction<FileSystem>)
                () -> FileSystem.get(URI.create("cadastre:///"), configuration));
    files.getFileStatus(new Path("/t"));
    assertThat(received.getFirst("Authorization")).isEqualTo("Bearer t0ken");
    return received.getFirst("Cadastre-User");
  }

  @Test
  void eachProxyUserIsSentWithTheEnginesToken() throws Exception {
    UserGroupInformation alice = proxy("alice");
    assertThat(namedBy(engine)).isNull();
    assertThat(namedBy(alice)).isEqualTo("alice");
    assertThat(namedBy(proxy("bob"))).isEqualTo("bob");
    assertThat(namedBy(alice)).isEqualTo("alice");
    assertThat(received.getFirst("Cadastre-Groups")).isEqualTo("staff");
  }

  @Test
  void aSettingSendsEveryUserOrNone() throws Exception {
    configuration.set(Settings.IMPERSONATE, "always");
    assertThat(namedBy(engine)).isEqualTo("hive");
    configuration.set(Settings.IMPERSONATE, "never");
    assertThat(namedBy(proxy("alice"))).isNull();
    configuration.set(Settings.IMPERSONATE, "true");
    assertThatThrownBy(() -> namedBy(proxy("bob")))
        .hasMessageContaining("expected proxy-user, always or never");
  }
}
