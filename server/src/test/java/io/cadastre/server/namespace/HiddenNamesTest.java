package io.cadastre.server.namespace;

import static io.cadastre.server.namespace.TwoUsers.assertDenied;
import static io.cadastre.server.namespace.TwoUsers.failure;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.AttributeChanges;
import io.cadastre.client.CountOptions;
import io.cadastre.client.DeleteOptions;
import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.LoadOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.api.proto.PathPolicy;
import io.cadastre.core.api.proto.SyncFailure;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.ufs.spi.UfsException.Kind;
import io.cadastre.ufs.testing.StoreOperation;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Alice may list `/m/t/closed`, and bob may not. Only she learns the name in it. */
@Timeout(300)
class HiddenNamesTest {
  private static final String SECRET = "top secret";
  private static final String STORE_PATH = "t/closed/" + SECRET;
  private static final ReadOptions SYNCED = ReadOptions.DEFAULT.withSyncIntervalMillis(0);
  private static final LoadOptions ALL = LoadOptions.DEFAULT.withRecursive(true).withForce(true);

  private TwoUsers users;

  @BeforeEach
  void start(@TempDir Path directory) {
    users = new TwoUsers(directory);
    users.directory("t", "alice", 0777);
    users.directory("t/closed", "alice", 0700);
    users.store.write(STORE_PATH + "/f", 1);
    users.mount();
    users.load();
  }

  @AfterEach
  void stop() {
    users.close();
  }

  private void refuse(StoreOperation operation) {
    String message = "Cannot access " + users.store.uri() + STORE_PATH;
    users.store.faults().on(operation).at(STORE_PATH).fail(Kind.DENIED, message);
  }

  private void assertOnlyAliceSeesIt(Function<MetadataClient, Object> response) {
    assertThat(response.apply(users.bob).toString()).doesNotContain("secret");
    assertThat(response.apply(users.alice).toString()).contains(SECRET);
  }

  private static String text(MetadataException error) {
    return error.getMessage() + error.context();
  }

  private static String firstStaleReason(MetadataClient client, ReadOptions options) {
    ListOptions all = ListOptions.DEFAULT.withRecursive(true).withLimit(1).withRead(options);
    try (ListStream pages = client.list("/m", all)) {
      return pages.next().served().staleReason();
    }
  }

  @Test
  void aFailedSyncOfARead() {
    refuse(StoreOperation.LIST);

    assertOnlyAliceSeesIt(client -> text(failure(() -> client.count("/m", SYNCED))));
    assertOnlyAliceSeesIt(client -> text(failure(() -> firstStaleReason(client, SYNCED))));
    assertOnlyAliceSeesIt(client -> firstStaleReason(client, SYNCED.withAllowStale(true)));
    CountOptions stale =
        CountOptions.DEFAULT.withSkipUnreadable(true).withRead(SYNCED.withAllowStale(true));
    assertOnlyAliceSeesIt(client -> client.count("/m", stale).served().staleReason());
  }

  @Test
  void aFailedSyncOfADelete() {
    refuse(StoreOperation.LIST);
    DeleteOptions recursive = DeleteOptions.DEFAULT.withRecursive(true);

    assertOnlyAliceSeesIt(
        client -> text(failure(() -> client.withSyncOfChanges(SYNCED).delete("/m/t", recursive))));
  }

  @Test
  void aFailedLookupDoesNotConfirmAGuessedName() {
    refuse(StoreOperation.STATUS);
    String guess = "/m/" + STORE_PATH;

    assertDenied(() -> users.bob.getStatus(guess, SYNCED), "/m/t/closed");
    assertDenied(() -> users.bob.withSyncOfChanges(SYNCED).createDirectory(guess), "/m/t/closed");
    assertThat(failure(() -> users.alice.getStatus(guess, SYNCED)).code())
        .isEqualTo(ErrorCode.STORE_REFUSED);
  }

  @Test
  void theReportsOfLoadsAndTasks() {
    refuse(StoreOperation.LIST);

    assertOnlyAliceSeesIt(client -> client.loadMetadata("/m", ALL, progress -> {}));
    assertThat(users.bob.loadMetadata("/m", ALL, progress -> {}).getFailuresList())
        .extracting(SyncFailure::getPath)
        .containsExactly("/m/t/closed");
    assertOnlyAliceSeesIt(client -> {
      long id = client.startLoad("/m", ALL).value().getTaskId();
      return await()
          .until(
              () -> client.listTasks(id, 0).value().getTasks(0),
              task -> task.getProgress().getFinished());
    });
  }

  @Test
  void aRenameThatFailsInsideItsSubtree() {
    users.store.setStepEntries(100);
    refuse(StoreOperation.RENAME);

    assertOnlyAliceSeesIt(client -> text(failure(() -> client.rename("/m/t", "/m/u", false))));
  }

  @Test
  void theListOfPolicies() {
    for (String path : List.of("/m/t/closed", "/m/" + STORE_PATH)) {
      users.admin.setPolicy(path, Map.of("cadastre.user.file.metadata.sync.interval", "1h"));
    }

    assertOnlyAliceSeesIt(client -> client.listPolicies("").value());
    assertThat(users.bob.listPolicies("/m").value().getPoliciesList())
        .extracting(PathPolicy::getPath)
        .containsExactly("/m/t/closed");
  }

  @Test
  void aListingNeedsPermissionToSearchToo() {
    users.alice.setAttributes("/m/t/closed", AttributeChanges.NONE.mode(0744));

    assertDenied(() -> users.bob.list("/m/t/closed").next(), "/m/t/closed");
  }
}
