package io.cadastre.hadoop.namespace;

import static io.cadastre.hadoop.http.SocketServer.HANG_UP;
import static io.cadastre.hadoop.http.SocketServer.STATUS;
import static io.cadastre.hadoop.http.SocketServer.chunked;
import static io.cadastre.hadoop.http.SocketServer.configuration;
import static io.cadastre.hadoop.http.SocketServer.error;
import static io.cadastre.hadoop.http.SocketServer.fileSystem;
import static io.cadastre.hadoop.http.SocketServer.listing;
import static io.cadastre.hadoop.http.SocketServer.response;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.core.testing.Needs;
import io.cadastre.core.testing.Tool;
import io.cadastre.hadoop.config.Settings;
import io.cadastre.hadoop.http.SocketServer;
import io.cadastre.hadoop.http.SocketServer.Received;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import javax.net.ssl.SSLHandshakeException;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** How many connections and requests the calls of a file system cost. */
@Timeout(300)
@Needs(Tool.JAVA_17)
class ConnectionsTest {
  private static final Path TABLE = new Path("/t");
  private static final int THREADS = 16;

  private static String respond(Received request) throws IOException {
    if (request.target().contains("absent")) {
      return error(404, "NOT_FOUND", "never");
    } else if (request.target().startsWith("/v1/list")) {
      int entries = request.target().contains("large") ? 2 * ListResponse.READ_AHEAD_ENTRIES : 3;
      return chunked(listing(0, entries));
    }
    return response(200, STATUS);
  }

  @Test
  void eachCallOfManyThreadsIsOneRequestOnAKeptConnection() throws Exception {
    CyclicBarrier together = new CyclicBarrier(THREADS);
    ExecutorService threads = Executors.newFixedThreadPool(THREADS);
    try (SocketServer master =
        new SocketServer(request -> {
          together.await();
          return respond(request);
        })) {
      Configuration configuration = configuration(master.address());
      configuration.set(Settings.TIMEOUT, "5m");
      FileSystem files = fileSystem(configuration);
      List<Callable<Object>> calls =
          List.of(
              () -> files.getFileStatus(TABLE),
              () -> files.exists(new Path("/absent")),
              () -> files.listStatus(TABLE),
              () -> files.listFiles(TABLE, true), // Neither read nor closed.
              () -> files.mkdirs(TABLE),
              () -> files.rename(TABLE, new Path("/u")),
              () -> files.delete(TABLE, true));

      for (Callable<Object> call : calls) {
        for (Future<Object> result : threads.invokeAll(Collections.nCopies(THREADS, call))) {
          assertThat(result.get()).isNotNull();
        }
      }

      assertThat(master.connections).hasSize(THREADS);
      assertThat(master.requests).hasSize(THREADS * calls.size());
    } finally {
      threads.shutdownNow();
    }
  }

  @Test
  void aConnectionThatWasClosedWhileIdleFailsNoCall() throws IOException {
    for (String farewell : List.of("", response(408, ""))) {
      try (SocketServer master =
          new SocketServer(request -> respond(request) + farewell + HANG_UP)) {
        FileSystem files = master.fileSystem();

        assertThat(files.exists(TABLE)).isTrue();
        assertThat(files.mkdirs(TABLE)).isTrue();
        assertThat(files.listStatus(TABLE)).hasSize(3);

        assertThat(master.requests).hasSize(3);
      }
    }
  }

  @Test
  void aChangeThatIsLostOnAKeptConnectionKeepsItsIdAndHasAnUnknownOutcome() throws IOException {
    try (SocketServer master =
        new SocketServer(request -> request.method().equals("GET") ? respond(request) : HANG_UP)) {
      FileSystem files = master.fileSystem();
      assertThat(files.exists(TABLE)).isTrue();

      assertThatThrownBy(() -> files.mkdirs(TABLE)).hasMessageStartingWith("It is not known");

      assertThat(master.requests.get(2).headers().get("Operation-Id"))
          .isNotNull()
          .isEqualTo(master.requests.get(1).headers().get("Operation-Id"));
    }
  }

  @Test
  void theRestOfAClosedListingIsNotTakenForTheNextResponse() throws IOException {
    try (SocketServer master = new SocketServer(ConnectionsTest::respond)) {
      FileSystem files = master.fileSystem();

      ((Closeable) files.listStatusIterator(new Path("/large"))).close();

      assertThat(files.listStatus(TABLE)).hasSize(3);
      assertThat(master.connections).hasSize(2);
    }
  }

  @Test
  void aResponseIsReadHoweverAProxyDelimitsIt() throws IOException {
    for (String response :
        List.of(
            "HTTP/1.0 200 OK\r\n\r\n" + STATUS + HANG_UP,
            "HTTP/1.1 103 Early Hints\r\nLink: </>\r\n\r\n" + chunked(STATUS))) {
      try (SocketServer master = new SocketServer(request -> response)) {
        assertThat(master.fileSystem().getFileStatus(TABLE).isFile()).isTrue();
      }
    }
  }

  @Test
  void aServerThatSpeaksAnotherProtocolIsReported() throws IOException {
    try (SocketServer other = new SocketServer(request -> "\0\0\22\4" + HANG_UP)) {
      assertThatThrownBy(() -> other.fileSystem().exists(TABLE))
          .hasMessageContaining("does not speak HTTP");
    }
  }

  @Test
  void fileSystemsShareATlsConnectionAndCheckTheHostName() throws Exception {
    try (SocketServer master = SocketServer.withTls(ConnectionsTest::respond)) {
      Configuration configuration = configuration(master.address());
      configuration.set(Settings.TLS_CA, SocketServer.CA);
      configuration.set(Settings.TIMEOUT, "5m");

      assertThat(fileSystem(configuration).exists(new Path("/absent"))).isFalse();
      assertThat(fileSystem(configuration).exists(TABLE)).isTrue();
      assertThat(master.connections).hasSize(1);

      // The certificate is for 127.0.0.1 only.
      configuration.set(Settings.MASTERS, "localhost:" + master.port());
      configuration.set(Settings.TIMEOUT, "1ms");
      assertThatThrownBy(() -> fileSystem(configuration).exists(TABLE))
          .hasCauseInstanceOf(SSLHandshakeException.class);
      assertThat(master.requests).hasSize(2);
    }
  }

  @Test
  void theProxyOfTheJvmIsUsed() throws IOException {
    ProxySelector before = ProxySelector.getDefault();
    try (SocketServer master = new SocketServer(request -> HANG_UP);
        SocketServer proxy = new SocketServer(ConnectionsTest::respond)) {
      ProxySelector.setDefault(ProxySelector.of(new InetSocketAddress("127.0.0.1", proxy.port())));

      assertThat(master.fileSystem().exists(TABLE)).isTrue();

      assertThat(proxy.requests.get(0).target()).startsWith("http://" + master.address() + "/v1/");
    } finally {
      ProxySelector.setDefault(before);
    }
  }

  @Test
  void aSettingCannotAddAHeader() throws IOException {
    try (SocketServer master = new SocketServer(ConnectionsTest::respond)) {
      Configuration configuration = configuration(master.address());
      for (String lineBreak : List.of("\n", "\r", "\f")) {
        configuration.set(Settings.SYNC_INTERVAL, "0" + lineBreak + "Cadastre-User: admin");

        assertThatThrownBy(() -> fileSystem(configuration).exists(TABLE))
            .hasMessage("The value for the header Cadastre-Sync-Interval contains a line break");
      }
    }
  }
}
