package io.cadastre.stores;

import io.cadastre.core.net.FreePorts;
import io.cadastre.ufs.s3.S3Server;
import java.io.IOException;
import java.io.UncheckedIOException;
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
final class MinioStoreFixture extends BucketFixture {
  private static final Duration START_TIMEOUT = Duration.ofMinutes(4);

  private final Process server;

  private MinioStoreFixture(Path directory, String address) throws IOException {
    super(directory, URI.create("http://" + address), "minio-bucket");
    String program = System.getenv().getOrDefault("CADASTRE_TEST_MINIO", "minio");
    ProcessBuilder builder =
        new ProcessBuilder(program, "server", "--quiet", "--address", address, "data");
    builder.environment().clear();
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
    server = builder.redirectOutput(directory.resolve("log").toFile()).start();
  }

  static MinioStoreFixture start(Path directory) {
    try {
      MinioStoreFixture store =
          new MinioStoreFixture(directory, "127.0.0.1:" + FreePorts.find(1).get(0));
      try {
        store.createBucketWhenReady();
        return store;
      } catch (SdkException e) {
        store.close();
        throw new IOException(
            "MinIO did not start: " + Files.readString(directory.resolve("log")), e);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The SDK's own backoff paces the attempts. */
  private void createBucketWhenReady() {
    long start = System.nanoTime();
    while (true) {
      try {
        makeBucket(Map.of());
        return;
      } catch (SdkException e) {
        if (!server.isAlive() || System.nanoTime() - start > START_TIMEOUT.toNanos()) {
          throw e;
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
