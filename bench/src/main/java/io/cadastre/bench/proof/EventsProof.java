package io.cadastre.bench.proof;

import io.cadastre.bench.BenchSession;
import io.cadastre.bench.bucket.RewrittenBucket;
import io.cadastre.bench.cluster.ProcessCluster;
import io.cadastre.bench.cluster.ProcessUsage;
import io.cadastre.client.CountOptions;
import io.cadastre.client.LoadOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.core.tls.CertificateDirectory;
import io.cadastre.core.tls.TlsFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Reports scattered changes of a bucket to the webhook at a fixed rate, without any reader. Each
 * change adds one byte, so the mount's totals show how many the cluster has not synced yet.
 */
@Command(name = "events")
public final class EventsProof extends Proof {
  private static final String MOUNT = "/lake";
  private static final String SECRET = "0123456789abcdef";
  private static final int SENDERS = 8;
  private static final int SAMPLE_SECONDS = 10;
  private static final int CONCURRENCY = 256;

  @Option(names = "--plugins", required = true, description = "The lib/ufs of an installation.")
  private Path plugins;

  @Option(names = "--rate", description = "Changes a second. Default: ${DEFAULT-VALUE}")
  private int rate = 2_400;

  @Option(names = "--seconds", description = "How long the changes go on.")
  private Integer seconds;

  @Option(names = "--records", description = "Changes in a notification. Default: ${DEFAULT-VALUE}")
  private int records = 20;

  @Option(names = "--masters", description = "Default: ${DEFAULT-VALUE}")
  private int masters = 3;

  @Option(names = "--tls", description = "Serve the bucket over TLS.")
  private boolean tls;

  @Option(
      names = "--unread",
      description = "Read nothing until the last change, and then count all.")
  private boolean unread;

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final AtomicLong changes = new AtomicLong();
  private final AtomicLong refusals = new AtomicLong();

  private EventsProof() {
    super("events");
  }

  public static void main(String[] arguments) {
    System.exit(new CommandLine(new EventsProof()).execute(arguments));
  }

  @Override
  protected Map<String, String> configuration() {
    return Map.of("cadastre.master.ufs.plugins.dir", plugins.toAbsolutePath().toString());
  }

  @Override
  int masters() {
    return masters;
  }

  @Override
  protected void run(BenchSession session, Verdict verdict)
      throws IOException, InterruptedException {
    long files = small ? 1_000_000 : 10_000_000;
    int duration = seconds != null ? seconds : small ? 30 : 300;
    MetadataClient client = session.client();
    Optional<TlsFiles> certificate =
        tls
            ? Optional.of(
                CertificateDirectory.create(top().resolve("certificates"), "events")
                    .master("bucket", List.of("127.0.0.1"), Duration.ofDays(1)))
            : Optional.empty();
    try (RewrittenBucket bucket = new RewrittenBucket(files, Duration.ofMillis(20), certificate)) {
      String secret = "file:" + Files.writeString(top().resolve("secret"), SECRET);
      Map<String, String> options = new HashMap<>(bucket.mountOptions(secret));
      options.put("s3.events.secret", secret);
      options.put("requests.concurrency", Integer.toString(CONCURRENCY));
      options.put("s3.connections.max", Integer.toString(CONCURRENCY));
      client.mount(MOUNT, "s3://lake/", MountOptions.DEFAULT.withProperties(options));
      URI webhook =
          URI.create(
              "http://"
                  + session.cluster().httpAddress(session.cluster().leader(client))
                  + "/events/lake?secret="
                  + SECRET);
      // The response follows the invalidation of the new mount, which must precede the load.
      post(webhook, bucket.rewrite(1));
      client.loadMetadata(
          MOUNT, LoadOptions.DEFAULT.withRecursive(true).withForce(true), progress -> {});
      verdict.note("the bucket has %,d files, and takes 20 ms a request", files);
      Map<String, Long> before = cpuMicros(session);
      follow(client, bucket, webhook, duration, verdict);
      cpuMicros(session)
          .forEach((process, micros) ->
              verdict.note(
                  "%s: %d µs of CPU time for each change",
                  process, (micros - before.getOrDefault(process, 0L)) / changes.get()));
    }
  }

  private static Map<String, Long> cpuMicros(BenchSession session) {
    ProcessCluster cluster = session.cluster();
    String leader = cluster.leader(session.client());
    Map<String, Long> micros = new TreeMap<>();
    for (String name : cluster.names()) {
      micros.put(
          (name.equals(leader) ? "leader " : "follower ") + name,
          ProcessUsage.cpuMicros(cluster.pid(name)));
    }
    micros.put("senders and bucket", ProcessUsage.cpuMicros(ProcessHandle.current().pid()));
    return micros;
  }

  private void follow(
      MetadataClient client, RewrittenBucket bucket, URI webhook, int duration, Verdict verdict)
      throws InterruptedException {
    long loaded = bucket.bytes();
    long requests = bucket.requests();
    LongSupplier backlog = () -> changes.get() - (bytes(client) - loaded);
    if (!unread) {
      // The leader follows the changes only of what is read.
      drain(backlog);
    }
    long start = System.nanoTime();
    ExecutorService senders = Executors.newFixedThreadPool(SENDERS);
    for (int i = 0; i < SENDERS; i++) {
      senders.execute(() -> send(bucket, webhook, start, (long) rate * duration));
    }
    senders.shutdown();
    List<Long> samples = new ArrayList<>();
    while (!senders.awaitTermination(SAMPLE_SECONDS, TimeUnit.SECONDS)) {
      if (!unread) {
        samples.add(backlog.getAsLong());
      }
    }
    long sent = System.nanoTime();
    double achieved = changes.get() * 1e9 / (sent - start);
    if (unread) {
      verdict.note("%,d requests were sent before the first read", bucket.requests() - requests);
      client.withTimeout(Duration.ofMinutes(30)).count(MOUNT);
    } else {
      verdict.note("the backlog every %d s: %s", SAMPLE_SECONDS, samples);
    }
    long left = drain(backlog);
    double drainSeconds = (System.nanoTime() - sent) / 1e9;
    verdict.claim(left == 0, "all %,d changes are synced; %d are not", changes.get(), left);
    verdict.note(
        "%,.0f changes a second (%,d) for %d s, with %d refusals; the rest took %.0f s",
        achieved, rate, duration, refusals.get(), drainSeconds);
    verdict.note(
        "%,.0f changes were synced a second",
        changes.get() / ((sent - start) / 1e9 + drainSeconds));
    double each = (double) (bucket.requests() - requests) / changes.get();
    verdict.note("%.2f requests for each change", each);
  }

  /** Waits while the backlog shrinks, and returns what is left. */
  private static long drain(LongSupplier backlog) throws InterruptedException {
    long left = backlog.getAsLong();
    for (int idleSeconds = 0; left > 0 && idleSeconds < 60; ) {
      TimeUnit.SECONDS.sleep(1);
      long now = backlog.getAsLong();
      idleSeconds = now < left ? 0 : idleSeconds + 1;
      left = now;
    }
    return left;
  }

  /** Without a sync, so that only the background sync is measured. */
  private static long bytes(MetadataClient client) {
    return client.count(MOUNT, CountOptions.DEFAULT.withSkipSync(true)).value().getBytes();
  }

  private void send(RewrittenBucket bucket, URI webhook, long startNanos, long total) {
    try {
      for (long before = claim(total); before < total; before = claim(total)) {
        TimeUnit.NANOSECONDS.sleep(startNanos + before * 1_000_000_000 / rate - System.nanoTime());
        post(webhook, bucket.rewrite(records));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private long claim(long total) {
    return changes.getAndUpdate(before -> before < total ? before + records : before);
  }

  /** Retries as a store does. */
  private void post(URI webhook, String body) throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(webhook).POST(HttpRequest.BodyPublishers.ofString(body)).build();
    while (true) {
      HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
      if (response.statusCode() == 200) {
        return;
      }
      if (response.headers().firstValue("Retry-After").isEmpty()) {
        throw new IOException("The webhook has refused a notification: " + response.body());
      }
      refusals.incrementAndGet();
      TimeUnit.SECONDS.sleep(1);
    }
  }
}
