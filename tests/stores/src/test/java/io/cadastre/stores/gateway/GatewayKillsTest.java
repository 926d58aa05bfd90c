package io.cadastre.stores.gateway;

import static io.cadastre.stores.GatewayFixture.ROOT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.net.FreePorts;
import io.cadastre.stores.GatewayFixture;
import io.cadastre.stores.S3StoreFixture;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.services.s3.S3Client;

/** Kills gateway processes during writes of every kind. The check gateway-kills runs it. */
class GatewayKillsTest {
  private static final int WRITERS = 6;

  /** For each key, its acknowledged contents and those of an unfinished write. */
  private final Map<String, Set<Optional<String>>> possible = new ConcurrentHashMap<>();

  private final AtomicInteger acknowledged = new AtomicInteger();
  private final ExecutorService threads = Executors.newFixedThreadPool(WRITERS);
  private GatewayFixture lake;

  @Test
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  @EnabledIfSystemProperty(
      named = "cadastre.gateway.kills",
      matches = "[0-9]+",
      disabledReason = "scripts/check gateway-kills runs it")
  void listingsEqualTheBucketAfterEveryKill(@TempDir Path directory) throws Exception {
    int kills = Integer.getInteger("cadastre.gateway.kills");
    try (S3StoreFixture store = new S3StoreFixture(directory.resolve("store"));
        GatewayFixture started = new GatewayFixture(directory, store, store.options())) {
      lake = started;
      for (int round = 0; round < kills; round++) {
        String source = round + "/source";
        attempt(source, Optional.of("source"), () -> lake.put(lake.bare, source, "source"));
      }
      lake.load();
      int leftLease = 0;
      for (int round = 0; round < kills; round++) {
        killDuringWrites(directory, round);
        leftLease += compareListings(round + "/") ? 0 : 1;
        compareContents(store.server().contents(ROOT));
      }
      assertThat(leftLease).as("kills that left a lease").isPositive();
      // After the leases have expired, the cluster must serve the same listing itself.
      await().pollInterval(Duration.ofSeconds(2)).until(() -> compareListings(""));
      System.out.printf(
          "FIGURE %d kills, %d of them with open leases; %d acknowledged writes%n",
          kills, leftLease, acknowledged.get() - kills);
    } finally {
      threads.shutdownNow();
    }
  }

  @Test
  void aWriterMayEndWithAResponseWithoutItsBodyButNotWithAnErrorResponse() throws IOException {
    HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server.createContext(
        "/",
        exchange -> {
          boolean refused = exchange.getRequestURI().getPath().endsWith("refused");
          exchange.sendResponseHeaders(refused ? 500 : 200, refused ? -1 : 100);
          exchange.getResponseBody().flush();
          exchange.close();
        });
    server.start();
    URI endpoint = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    try (S3Client s3 = GatewayFixture.client(endpoint, "id", "secret")) {
      Function<String, CompletableFuture<Void>> writer =
          key ->
              CompletableFuture.runAsync(
                  () -> s3.createMultipartUpload(r -> r.bucket("lake").key(key)));
      assertLostConnection(writer.apply("truncated"));
      assertThatThrownBy(() -> assertLostConnection(writer.apply("refused")))
          .isInstanceOf(AssertionError.class)
          .hasMessageContaining("S3Exception");
    } finally {
      server.stop(0);
    }
  }

  /**
   * The SDK throws UncheckedIOException if the connection ends between the headers and the body.
   */
  private static void assertLostConnection(CompletableFuture<Void> writer) {
    assertThatThrownBy(writer::join)
        .cause()
        .isInstanceOfAny(SdkClientException.class, UncheckedIOException.class);
  }

  private void killDuringWrites(Path directory, int round) throws Exception {
    int port = FreePorts.find(1).get(0);
    List<String> command =
        new ArrayList<>(
            List.of(
                "../../scripts/cadastre",
                "gateway",
                "start",
                "--masters",
                lake.master.address(),
                "-Dcadastre.gateway.port=" + port));
    lake.settings.forEach((name, value) -> command.add("-D" + name + "=" + value));
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().put("CADASTRE_LOGS_DIR", directory.toString());
    builder
        .environment()
        .put("CADASTRE_GATEWAY_OPTS", "-Xmx128m -XX:+UseSerialGC -XX:TieredStopAtLevel=1");
    Process gateway = builder.start();
    try (S3Client s3 =
        GatewayFixture.client(
            URI.create("http://127.0.0.1:" + port), GatewayFixture.ADMIN, GatewayFixture.SECRET)) {
      assertThat(gateway.inputReader().readLine()).contains("Started");
      int goal = acknowledged.get() + 10 + new Random(round).nextInt(30);
      List<CompletableFuture<Void>> writers =
          IntStream.range(0, WRITERS)
              .mapToObj(
                  writer -> CompletableFuture.runAsync(() -> write(s3, round, writer), threads))
              .toList();
      // These listings use up the invalidations of finished writes, so only a lease covers the
      // last.
      while (acknowledged.get() < goal) {
        writers.forEach(writer -> writer.getNow(null));
        lake.master.client().count("/m/" + round);
        lake.list(lake.s3, round + "/");
      }
      gateway.destroyForcibly().waitFor();
      writers.forEach(GatewayKillsTest::assertLostConnection);
    } finally {
      gateway.destroyForcibly();
    }
  }

  private void write(S3Client s3, int round, int writer) {
    Random random = new Random((long) round * WRITERS + writer);
    while (true) {
      String key = round + "/" + writer + List.of(".file", "/new/file").get(random.nextInt(2));
      String text = "x".repeat(random.nextInt(150_000));
      switch (random.nextInt(6)) {
        case 0 ->
            attempt(
                key,
                Optional.empty(),
                () -> s3.deleteObject(r -> r.bucket(lake.bucket).key(ROOT + key)));
        case 1 -> attempt(key, Optional.empty(), () -> lake.deleteAll(s3, key));
        case 2 -> attempt(key, Optional.of("source"), () -> lake.copy(s3, round + "/source", key));
        case 3 -> attempt(key, Optional.of(text), () -> lake.uploadInParts(s3, key, text));
        default -> attempt(key, Optional.of(text), () -> lake.put(s3, key, text));
      }
    }
  }

  private void attempt(String key, Optional<String> contents, Runnable write) {
    Set<Optional<String>> states =
        possible.computeIfAbsent(key, absent -> new HashSet<>(Set.of(Optional.empty())));
    states.add(contents);
    write.run();
    states.retainAll(Set.of(contents));
    acknowledged.incrementAndGet();
  }

  private void compareContents(Map<String, byte[]> bucket) {
    assertThat(bucket.keySet()).isSubsetOf(possible.keySet());
    possible.forEach((key, states) ->
        assertThat(
                states.contains(
                    Optional.ofNullable(bucket.get(key)).map(bytes -> new String(bytes, UTF_8))))
            .as("%s has contents that were written to it", key)
            .isTrue());
  }

  /**
   * Compares another gateway and the Java client with the bucket. Returns whether a page was
   * served.
   */
  private boolean compareListings(String prefix) {
    List<String> bucket = lake.list(lake.bare, prefix);
    long served = lake.servedPages();
    List<String> listed = lake.list(lake.s3, prefix);
    List<String> files = new ArrayList<>();
    try (ListStream pages =
        lake.master.client().list("/m/" + prefix, ListOptions.DEFAULT.withRecursive(true))) {
      pages.forEachRemaining(page ->
          page.entries().stream()
              .filter(entry -> entry.getKind() == InodeKind.FILE)
              .forEach(entry ->
                  files.add(entry.getPath().replace("/m/", ROOT) + " " + entry.getSize())));
    }
    if (!bucket.equals(lake.list(lake.bare, prefix))) {
      // The store was still applying a request of the killed gateway.
      return compareListings(prefix);
    }
    assertThat(listed).isEqualTo(bucket);
    assertThat(files)
        .containsExactlyInAnyOrderElementsOf(
            bucket.stream().map(line -> line.substring(0, line.indexOf(" \""))).toList());
    return lake.servedPages() > served;
  }
}
