package io.cadastre.server.bootstrap;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.cadastre.client.MountOptions;
import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.Caller;
import io.cadastre.core.api.proto.MetadataServiceGrpc;
import io.cadastre.core.api.proto.PushEvents;
import io.cadastre.core.memory.MemoryBound;
import io.cadastre.core.memory.MemoryBudget;
import io.cadastre.server.api.http.transport.RawClient;
import io.cadastre.server.testing.Series;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.server.transaction.Failpoints;
import io.cadastre.ufs.s3.MemoryS3;
import io.cadastre.ufs.s3.S3Server;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * Fills {@code webhook_changes} and {@code http_requests} through a master's ports. The creation of
 * one directory in a bucket does not end, so the events and the changes below it wait.
 */
final class WaitingRequests implements AutoCloseable {
  static final String MOUNT = "/bucket";

  private static final String SECRET = "0123456789abcdef0123456789abcdef";
  private static final String HELD = "held";
  private static final int RECORDS = 1_000;

  private final CompletableFuture<Void> held = new CompletableFuture<>();
  private final CompletableFuture<Void> released = new CompletableFuture<>();
  private final List<RawClient> clients = new ArrayList<>();
  private final TestMaster master;
  private int files;

  /** Configures a master that is not started yet. */
  WaitingRequests(TestMaster master) {
    this.master = master;
    Runnable hold =
        () -> {
          held.complete(null);
          released.join();
        };
    master
        .withFailpoints(Failpoints.of(Map.of(Failpoints.Point.INTENT_OPENED, hold)))
        .with("cadastre.master.lock.timeout", "1h")
        .with("cadastre.master.call.timeout", "1h");
  }

  /** Mounts the bucket with a webhook, and begins the creation that does not end. */
  void mount(MemoryS3 store) throws IOException {
    Map<String, String> options = new HashMap<>(store.options());
    options.put("s3.access.key.id", secret("id", S3Server.KEY_ID));
    options.put("s3.secret.key", secret("key", S3Server.SECRET));
    options.put("s3.events.secret", secret("events", SECRET));
    master
        .client()
        .mount(
            MOUNT,
            "s3://" + S3Server.BUCKET,
            MountOptions.DEFAULT.withWritable(true).withMode(0755).withProperties(options));
    await().until(() -> deliver(notification(1)) == 200);
    post("/v1/mkdir", "Cadastre-User: admin", "{\"path\":\"" + MOUNT + "/" + HELD + "\"}");
    await().until(held::isDone);
  }

  private String secret(String name, String value) throws IOException {
    Path file = Files.writeString(master.directory().resolveSibling(name), value);
    return "file:" + file;
  }

  /**
   * Sends notifications over gRPC, as a follower forwards them. Their senders give up soon, and the
   * changes stay.
   */
  void fillWebhook(ManagedChannel channel) throws IOException {
    long limit = MemoryBudget.ofProcess().bytes(MemoryBound.WEBHOOK_CHANGES);
    String outcome = "";
    for (int sent = 0; !outcome.contains("Too many changes"); sent++) {
      assertThat((long) sent).as(outcome).isLessThan(limit / (10 * RECORDS));
      outcome = push(channel, notification(RECORDS));
    }
    assertThat(deliver(notification(RECORDS))).isEqualTo(429);
  }

  static String push(ManagedChannel channel, String notification) {
    CallRequest request =
        CallRequest.newBuilder()
            .setCaller(Caller.newBuilder().setUser("admin"))
            .setTimeoutMillis(100)
            .setPushEvents(
                PushEvents.newBuilder()
                    .setPath(MOUNT)
                    .setSecret(SECRET)
                    .setBody(ByteString.copyFromUtf8(notification)))
            .build();
    try {
      return MetadataServiceGrpc.newBlockingStub(channel).call(request).toString();
    } catch (StatusRuntimeException refused) {
      return refused.getMessage();
    }
  }

  /** Has only the fields that the master reads, so its changes are as large as they can be. */
  private String notification(int records) {
    String record =
        "{\"eventSource\":\"ceph:s3\",\"eventName\":\"s3:ObjectCreated:Put\","
            + "\"s3\":{\"bucket\":{\"name\":\"%s\"},\"object\":{\"key\":\"%s\"}}}";
    return IntStream.range(0, records)
        .mapToObj(i -> record.formatted(S3Server.BUCKET, nextKey()))
        .collect(joining(",", "{\"Records\":[", "]}"));
  }

  private int deliver(String notification) throws IOException {
    return post("/events" + MOUNT, "Authorization: Bearer " + SECRET, notification).head().status();
  }

  /** Begins batches of uploads, which wait for their locks, until the master refuses one. */
  void fillHttp() throws IOException {
    long limit = MemoryBudget.ofProcess().bytes(MemoryBound.HTTP_REQUESTS);
    long requestBytes = 8L * batch().length();
    for (long used = used(MemoryBound.HTTP_REQUESTS); used + requestBytes < limit; ) {
      long expected = used + requestBytes * 9 / 10;
      post("/v1/batch/create", "Cadastre-User: admin", batch());
      used =
          await()
              .pollInterval(Duration.ofMillis(5))
              .until(() -> used(MemoryBound.HTTP_REQUESTS), now -> now >= expected);
    }
    String tooLarge = batch() + " ".repeat(10_000);
    assertThat(post("/v1/batch/create", "Cadastre-User: admin", tooLarge).head().status())
        .isEqualTo(429);
  }

  private String batch() {
    return IntStream.range(0, RECORDS)
        .mapToObj(i -> '"' + MOUNT + "/" + nextKey() + '"')
        .collect(joining(",", "{\"paths\":[", "]}"));
  }

  private String nextKey() {
    return HELD + "/" + FullStructures.file(files++);
  }

  private RawClient post(String target, String header, String body) throws IOException {
    RawClient client =
        new RawClient(
            new InetSocketAddress(master.httpAddress().getHost(), master.httpAddress().getPort()));
    clients.add(client);
    return client.send(
        ("POST %s HTTP/1.1\r\nHost: localhost\r\n%s\r\nContent-Type: application/json\r\n"
                + "Content-Length: %d\r\n\r\n%s")
            .formatted(target, header, body.length(), body));
  }

  long used(MemoryBound bound) {
    return Series.value(
        master.http("/metrics"), "cadastre_memory_used_bytes{bound=\"" + bound.label() + "\"}");
  }

  @Override
  public void close() throws IOException {
    for (RawClient client : clients) {
      client.close();
    }
    released.complete(null);
  }
}
