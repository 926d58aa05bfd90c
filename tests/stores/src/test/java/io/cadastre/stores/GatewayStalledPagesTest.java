package io.cadastre.stores;

import static io.cadastre.stores.GatewayFixture.ROOT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.memory.MemoryBound;
import io.cadastre.core.memory.MemoryBudget;
import io.cadastre.ufs.s3.MemoryBucket;
import io.cadastre.ufs.s3.MemoryS3;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.s3.S3Client;

@Timeout(300)
class GatewayStalledPagesTest {
  /** With these keys, a page has more than 1 MB, which the kernel's buffers do not take. */
  private static final String DIRECTORY = "shared/" + ("d".repeat(240) + "/").repeat(4);

  private static final int KEYS = 1_000;

  @Test
  void oneUsersUnreadPagesDoNotKeepAnotherFromListing(@TempDir Path directory) throws IOException {
    try (MemoryS3 memory = new MemoryS3(new MemoryBucket());
        BucketFixture store =
            new BucketFixture(directory.resolve("store"), memory.endpoint(), "bucket") {};
        GatewayFixture lake = new GatewayFixture(directory, store, store.options());
        S3Client alice =
            GatewayFixture.client(
                lake.gateway.url(), GatewayFixture.ALICE, GatewayFixture.SECRET)) {
      for (int i = 0; i < KEYS; i++) {
        memory.bucket.write(ROOT + DIRECTORY + i, "x");
      }
      lake.load();
      String request = lake.signed("GET", "/bucket?list-type=2&prefix=" + ROOT + DIRECTORY, "");
      long pages = MemoryBudget.ofProcess().bytes(MemoryBound.GATEWAY_DOCUMENTS) / 1_000_000 + 1;
      List<Socket> stalled = new ArrayList<>();
      try {
        while (stalled.size() < pages) {
          stalled.add(stall(lake.gateway.url(), request));
        }

        assertThat(lake.list(alice, DIRECTORY)).hasSize(KEYS);
        assertThat(stalled.get(0).getInputStream().readAllBytes().length)
            .as("the oldest page was cut off")
            .isLessThan(1_000_000);
      } finally {
        // Otherwise the gateway waits for these requests when it is closed.
        for (Socket socket : stalled) {
          socket.close();
        }
      }
    }
  }

  /** Returns a connection that has read one byte of its response. */
  private static Socket stall(URI gateway, String request) throws IOException {
    Socket socket = new Socket();
    socket.setReceiveBufferSize(64 << 10);
    socket.connect(new InetSocketAddress(gateway.getHost(), gateway.getPort()));
    socket.getOutputStream().write(request.getBytes(UTF_8));
    assertThat(socket.getInputStream().read()).isEqualTo('H');
    return socket;
  }
}
