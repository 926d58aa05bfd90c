package io.cadastre.ufs.azure;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.cadastre.core.memory.PageMemory;
import io.cadastre.core.testing.HangingPages;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsListing;
import io.cadastre.ufs.spi.UnderFileSystem;
import io.cadastre.ufs.spi.UnderFileSystems;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.LongAccumulator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Full pages with metadata, from a server that generates them as it sends them. */
class LargePagesTest {
  static {
    // The first server of a JVM reads it for all later ones.
    System.setProperty("sun.net.httpserver.nodelay", "true");
  }

  private static final int LISTINGS = Integer.getInteger("cadastre.azure.listings", 4);

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final LongAccumulator peakBytes = new LongAccumulator(Math::max, 0);
  private final CompletableFuture<Void> end = new CompletableFuture<>();
  private volatile int metadataBytes = 600;
  private volatile boolean hangs;
  private HttpServer server;
  private UnderFileSystem store;

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server.createContext("/", this::respond);
    server.setExecutor(threads);
    server.start();
    String endpoint = "http://127.0.0.1:" + server.getAddress().getPort();
    store =
        new UnderFileSystems()
            .open(
                BlobServer.uri("lake", ""),
                Map.of(
                    AzureOptions.ENDPOINT, endpoint + "/" + BlobServer.ACCOUNT,
                    AzureOptions.SAS_TOKEN, "sv=2026-02-06&sp=l&sig=c2ln",
                    AzureOptions.RETRIES_MAX, "0"));
  }

  @AfterEach
  void stop() {
    end.complete(null);
    store.close();
    server.stop(0);
    threads.shutdownNow();
    assertThat(PageMemory.ofProcess().usedBytes()).isZero();
  }

  private void respond(HttpExchange exchange) throws IOException {
    try (exchange) {
      exchange.getResponseHeaders().add("Content-Type", "application/xml");
      exchange.sendResponseHeaders(200, 0);
      OutputStream body = exchange.getResponseBody();
      body.write("\ufeff<?xml version=\"1.0\"?><EnumerationResults><Blobs>".getBytes(UTF_8));
      byte[] rest =
          ("</Name><Properties><Content-Length>1</Content-Length></Properties><Metadata><note>"
                  + "x".repeat(metadataBytes)
                  + "</note></Metadata></Blob>")
              .getBytes(UTF_8);
      for (int i = 0; i < Container.PAGE_BLOBS; i++) {
        body.write(("<Blob><Name>f" + (10_000 + i)).getBytes(UTF_8));
        body.write(rest);
        peakBytes.accumulate(PageMemory.ofProcess().usedBytes());
      }
      if (hangs) {
        end.join();
      }
      body.write("</Blobs><NextMarker/></EnumerationResults>".getBytes(UTF_8));
    }
  }

  private int count(long timeoutMillis) {
    StoreDeadline deadline = StoreDeadline.afterMillis(timeoutMillis);
    try (UfsListing listing = store.list("", null, deadline)) {
      int count = 0;
      UfsListing.Page page;
      do {
        page = listing.next(deadline);
        count += page.entries().size();
      } while (!page.last());
      return count;
    }
  }

  @Test
  void concurrentPagesAreReadWhileTheirMemoryIsFull() throws Exception {
    Callable<Integer> listing = () -> count(120_000);
    HangingPages full = new HangingPages();
    try (full) {
      for (Future<Integer> count : threads.invokeAll(Collections.nCopies(LISTINGS, listing))) {
        assertThat(count.get()).isEqualTo(Container.PAGE_BLOBS);
      }
    }
  }

  @Test
  void aResponseIsChargedToTheBudgetAndHasALimit() {
    metadataBytes = 4 * BlobPageParser.MAX_PAGE_BYTES / Container.PAGE_BLOBS;
    assertThatThrownBy(() -> count(60_000)).hasMessageContaining("is longer than");
    assertThat(peakBytes.get()).isPositive();
  }

  @Test
  void theDeadlineEndsAResponseThatHangs() {
    metadataBytes = 0;
    count(60_000);
    hangs = true;
    assertThatThrownBy(() -> count(500))
        .hasMessageContainingAll("did not respond", "did not end in time");
  }
}
