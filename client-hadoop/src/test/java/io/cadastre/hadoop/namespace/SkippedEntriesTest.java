package io.cadastre.hadoop.namespace;

import static io.cadastre.hadoop.http.SocketServer.configuration;
import static io.cadastre.hadoop.http.SocketServer.fileSystem;
import static io.cadastre.hadoop.http.SocketServer.response;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.testing.Needs;
import io.cadastre.core.testing.Tool;
import io.cadastre.hadoop.http.SocketServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.logging.StreamHandler;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.junit.jupiter.api.Test;

@Needs(Tool.JAVA_17)
class SkippedEntriesTest {
  private static final String STALE_COUNT =
      "{\"bytes\":2,\"files\":1,\"directories\":1,\"staleReason\":\"the store is down\"}";

  @Test
  void aStaleContentSummaryLogsItsReasonOnce() throws IOException {
    Logger logger = Logger.getLogger(SkippedEntries.class.getName());
    ByteArrayOutputStream log = new ByteArrayOutputStream();
    StreamHandler handler = new StreamHandler(log, new SimpleFormatter());
    logger.addHandler(handler);
    try (SocketServer master = new SocketServer(request -> response(200, STALE_COUNT))) {
      FileSystem files = fileSystem(configuration(master.address()));

      for (int i = 0; i < 2; i++) {
        assertThat(files.getContentSummary(new Path("/t")).getLength()).isEqualTo(2);
      }
    } finally {
      logger.removeHandler(handler);
      handler.close();
    }

    assertThat(log.toString(UTF_8))
        .containsOnlyOnce("/t may be stale or incomplete: the store is down");
  }
}
