package io.cadastre.stores;

import io.cadastre.core.net.FreePorts;
import io.cadastre.ufs.s3.S3Server;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import software.amazon.awssdk.core.exception.SdkException;

/**
 * A bucket in MinIO, which checks signatures and checksums. {@code CADASTRE_TEST_MINIO} names the
 * program. It listens on loopback, with its console, update check and call-home turned off.
 */
class MinioStoreFixture extends BucketFixture {
  private static final Duration START_TIMEOUT = Duration.ofMinutes(4);

  private final Process server;
  private final int port;
  private final Path log;

  /** Starts the server with these additional variables. Call {@link #awaitBuckets} next. */
  MinioStoreFixture(Path directory, String bucket, Map<String, String> environment)
      throws IOException {
    this(directory, bucket, environment, FreePorts.find(1).get(0));
  }

  private MinioStoreFixture(
      Path directory, String bucket, Map<String, String> environment, int port) throws IOException {
    super(directory, URI.create("http://127.0.0.1:" + port), bucket);
    this.port = port;
    log = directory.resolve("log");
    String program = System.getenv().getOrDefault("CADASTRE_TEST_MINIO", "minio");
    ProcessBuilder builder =
        new ProcessBuilder(program, "server", "--quiet", "--address", "127.0.0.1:" + port, "data");
    builder.environment().clear();
    builder.environment().putAll(environment);
    builder
        .environment()
        .putAll(
            Map.of(
                "HOME",
                directory.toString(),
                "MINIO_ROOT_USER",
                S3Server.KEY_ID,
                "MINIO_ROOT_PASSWORD",
                S3Server.SECRET,
                "MINIO_BROWSER",
                "off",
                "MINIO_UPDATE",
                "off",
                "MINIO_CALLHOME_ENABLE",
                "off"));
    builder.directory(directory.toFile()).redirectErrorStream(true);
    server = builder.redirectOutput(log.toFile()).start();
  }

  static MinioStoreFixture start(Path directory) {
    try {
      MinioStoreFixture store = new MinioStoreFixture(directory, "minio-bucket", Map.of());
      store.awaitBuckets();
      return store;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  final InetSocketAddress address() {
    return new InetSocketAddress("127.0.0.1", port);
  }

  /** Creates the buckets. It is repeated until the server is ready. */
  void prepare() {
    makeBucket(Map.of());
  }

  /** The SDK's own backoff paces the attempts. */
  final void awaitBuckets() throws IOException {
    long start = System.nanoTime();
    while (true) {
      try {
        prepare();
        return;
      } catch (SdkException e) {
        if (!server.isAlive() || System.nanoTime() - start > START_TIMEOUT.toNanos()) {
          close();
          throw new IOException("MinIO did not start: " + Files.readString(log), e);
        }
      }
    }
  }

  @Override
  public void close() {
    super.close();
    server.destroyForcibly().onExit().join();
  }
}
