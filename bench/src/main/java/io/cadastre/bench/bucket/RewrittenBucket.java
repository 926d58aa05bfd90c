package io.cadastre.bench.bucket;

import io.cadastre.core.tls.ReloadingTls;
import io.cadastre.core.tls.TlsFiles;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;

/** A bucket of computed keys on loopback, in which random files grow. Thread-safe. */
public final class RewrittenBucket implements AutoCloseable {
  private static final int TABLES = 100;
  private static final int FILES_PER_PARTITION = 50;
  private static final String RECORD =
      """
      {"eventSource":"ceph:s3","eventName":"ObjectCreated:Put","s3":{"bucket":{"name":"lake"},"object":{"key":"%s"}}}\
      """;

  private final ComputedKeys keys;
  private final BucketServer server;
  private final Optional<TlsFiles> tls;

  /**
   * @param tls the bucket's certificate; empty for plain HTTP
   */
  public RewrittenBucket(long files, Duration latency, Optional<TlsFiles> tls) throws IOException {
    this.keys = new ComputedKeys(files, TABLES, FILES_PER_PARTITION, 0);
    this.tls = tls;
    BucketServer.Latency delays = new BucketServer.Latency(latency, Duration.ZERO);
    this.server =
        tls.isPresent()
            ? new BucketServer(keys, contextOf(tls.get()), delays)
            : new BucketServer(keys, 0, delays, 0);
  }

  private static SSLContext contextOf(TlsFiles files) throws IOException {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(new KeyManager[] {ReloadingTls.ofServer(files).keyManager()}, null, null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IOException(e);
    }
  }

  /**
   * For a mount of {@code s3://lake/} that signs its requests.
   *
   * @param key a reference to any text, which serves as both parts of the access key
   */
  public Map<String, String> mountOptions(String key) {
    Map<String, String> options =
        new HashMap<>(
            Map.of("s3.region", "us-east-1", "s3.access.key.id", key, "s3.secret.key", key));
    options.put(
        "s3.endpoint", (tls.isPresent() ? "https" : "http") + "://127.0.0.1:" + server.port());
    tls.ifPresent(files -> options.put("s3.ca.file", files.authorities().toString()));
    return options;
  }

  /** Makes random files one byte longer, and returns the notification for them. */
  public String rewrite(int count) {
    return ThreadLocalRandom.current()
        .longs(count, 0, keys.files())
        .mapToObj(number -> {
          keys.rewrite(number);
          return RECORD.formatted(keys.key(number));
        })
        .collect(Collectors.joining(",", "{\"Records\":[", "]}"));
  }

  /** The size of all files. */
  public long bytes() {
    return LongStream.range(0, keys.files()).map(keys::size).sum();
  }

  public long requests() {
    return server.requests();
  }

  @Override
  public void close() {
    server.close();
  }
}
