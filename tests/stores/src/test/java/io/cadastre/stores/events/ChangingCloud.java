package io.cadastre.stores.events;

import io.cadastre.core.testing.Waits;
import io.cadastre.server.testing.TestMaster;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Map;
import org.awaitility.Awaitility;

/**
 * A model of a cloud store, mounted at {@code /m}, in which another program makes the changes of
 * {@code docs/stores/events.md}. Paths are relative to the mount.
 */
interface ChangingCloud extends AutoCloseable {
  String SECRET = "a-secret-of-the-webhook";

  /** What the store lists of a file. The ETag has no quotes. */
  record Listed(long size, long seconds, String etag) {}

  /** Creates the file {@code old} of a directory in the state that a change needs. */
  void prepare(String change, String directory);

  /** Makes a change in a directory, and sends this event if the subscription asks for it. */
  void change(String change, String directory, String event);

  /** The store's files. */
  Map<String, Listed> files();

  /** The earlier state of the file {@code old}, even if it is deleted. */
  Listed prepared(String directory);

  /** Compares whatever the store's protocol shows besides {@link #files}. */
  void assertPagesEqual(String directory);

  @Override
  void close();

  /** Posts a notification until the webhook accepts it. */
  static void post(TestMaster master, String body) {
    HttpRequest request =
        HttpRequest.newBuilder(master.httpAddress().resolve("/events/m?secret=" + SECRET))
            .header("Authorization", "Bearer a-token-of-entra-id")
            .POST(HttpRequest.BodyPublishers.ofString(body))
            .build();
    HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    Awaitility.await()
        .atMost(Waits.TIMEOUT)
        .until(
            () -> http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode() == 200);
  }
}
