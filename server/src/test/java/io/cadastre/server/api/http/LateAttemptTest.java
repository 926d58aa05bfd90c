package io.cadastre.server.api.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.client.DeleteOptions;
import io.cadastre.client.DirectoryOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.server.transaction.StoredAnswers;
import io.cadastre.ufs.spi.UfsException.Kind;
import io.cadastre.ufs.testing.MemoryStore;
import io.cadastre.ufs.testing.StoreOperation;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An attempt that reaches the leader after its caller has got a final answer to another one. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(300)
class LateAttemptTest {
  private final String storeName = "late-" + UUID.randomUUID();
  private final MemoryStore store = MemoryStore.named(storeName);
  private TestMaster master;
  private MetadataClient client;
  private TestingApi api;
  private long sequence;

  @BeforeAll
  void start(@TempDir Path directory) {
    master = TestMaster.in(directory).withHttp().start();
    api = new TestingApi(master);
    client = master.client();
    client.mount("/mounted", store.uri(), MountOptions.DEFAULT.withWritable(true));
    client.createDirectory("/plain");
  }

  @AfterEach
  void heal() {
    store.faults().clear();
  }

  @AfterAll
  void stop() {
    master.close();
    MemoryStore.forget(storeName);
  }

  /** One logical call; each invocation is an attempt. */
  private Callable<String> call(String route, String json) {
    String id = System.currentTimeMillis() + "-4711-" + ++sequence;
    return () -> api.post(route, json, "Operation-Id", id);
  }

  private static String at(String path) {
    return "{\"path\":\"" + path + "\"}";
  }

  @ParameterizedTest
  @ValueSource(strings = {"/plain/new", "/mounted/new"})
  void aRefusedDeleteDoesNotDeleteWhatIsCreatedAfterwards(String path) throws Exception {
    Callable<String> delete = call("delete", at(path));
    assertThat(delete.call()).isEqualTo("NOT_FOUND");
    client.createDirectory(path);

    assertThat(delete.call()).isEqualTo("NOT_FOUND");

    assertThat(client.exists(path).value()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"/plain/old", "/mounted/old"})
  void aMkdirThatChangedNothingDoesNotBringBackADeletedDirectory(String path) throws Exception {
    client.createDirectory(path);
    Callable<String> mkdir = call("mkdir", "{\"path\":\"" + path + "\",\"parents\":true}");
    assertThat(mkdir.call()).isEqualTo("OK");
    client.delete(path, DeleteOptions.DEFAULT);

    assertThat(mkdir.call()).isEqualTo("OK");

    assertThat(client.exists(path).value()).isFalse();
  }

  @Test
  void aChangeThatTheStoreRefusedIsNotMadeOnceTheStoreAllowsIt() throws Exception {
    store.faults().on(StoreOperation.CREATE_DIRECTORY).fail(Kind.DENIED);
    Callable<String> mkdir = call("mkdir", at("/mounted/denied"));
    assertThat(mkdir.call()).isEqualTo("STORE_REFUSED");
    store.faults().clear();

    assertThat(mkdir.call()).isEqualTo("STORE_REFUSED");

    assertThat(store.exists("denied")).isFalse();
  }

  @Test
  void aChangeThatFailedInTheSyncBeforeItIsNotMadeLater() throws Exception {
    store.faults().on(StoreOperation.STATUS).fail(Kind.DENIED);
    Callable<String> mkdir = call("mkdir", at("/mounted/unreadable"));
    assertThat(mkdir.call()).isEqualTo("STORE_REFUSED");
    store.faults().clear();

    assertThat(mkdir.call()).isEqualTo("STORE_REFUSED");

    assertThat(store.exists("unreadable")).isFalse();
  }

  @Test
  void anErrorThatAsksForARetryIsNotFinal() throws Exception {
    store.faults().on(StoreOperation.STATUS).times(1).fail(Kind.UNKNOWN);
    Callable<String> mkdir = call("mkdir", at("/mounted/retried"));
    assertThat(mkdir.call()).isEqualTo("STORE_UNAVAILABLE");

    assertThat(mkdir.call()).isEqualTo("OK");
  }

  @Test
  void aRefusalHoldsInTheNextTermAndOnlyForItsOwnRequest() throws Exception {
    String id = System.currentTimeMillis() + "-4712-1";
    assertThat(api.post("delete", at("/term"), "Operation-Id", id)).isEqualTo("NOT_FOUND");
    master.restart();
    client.createDirectory("/term");

    assertThat(api.post("delete", at("/term"), "Operation-Id", id)).isEqualTo("NOT_FOUND");
    assertThat(api.post("delete", at("/other"), "Operation-Id", id))
        .isEqualTo("OPERATION_ID_REUSED");

    assertThat(client.exists("/term").value()).isTrue();
  }

  @Test
  void concurrentAttemptsAllGetTheAnswerThatMatchesTheEffect() throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(5);
    try {
      for (int round = 0; round < 40; round++) {
        String path = "/plain/race-" + round;
        Callable<String> delete = call("delete", at(path));
        List<Future<String>> attempts = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
          attempts.add(threads.submit(delete));
        }
        client.createDirectory(path);
        String last = delete.call();

        for (Future<String> attempt : attempts) {
          assertThat(attempt.get()).isEqualTo(last);
        }
        assertThat(last).isEqualTo(client.exists(path).value() ? "NOT_FOUND" : "OK");
      }
    } finally {
      threads.shutdownNow();
    }
  }

  @Test
  void aCallWithOnlyOneAttemptStoresNoRefusal() throws Exception {
    long before = master.stateIndex();

    assertThat(api.post("delete", at("/absent"))).isEqualTo("NOT_FOUND");
    assertThatThrownBy(() -> client.delete("/absent", DeleteOptions.DEFAULT))
        .isInstanceOf(MetadataException.class);
    client.createDirectory("/plain", DirectoryOptions.DEFAULT.withParents(true));
    assertThat(answersAfter(before)).isZero();

    assertThat(call("delete", at("/absent")).call()).isEqualTo("NOT_FOUND");
    assertThat(answersAfter(before)).isOne();
  }

  private int answersAfter(long stateIndex) {
    int count = 0;
    try (AppliedView view = master.view();
        RowCursor rows = view.scan(Family.OPERATIONS, new byte[0], null)) {
      for (; rows.valid(); rows.next()) {
        if (KeyLayout.sequenceOf(rows.key()) != KeyLayout.WATERMARK
            && StoredAnswers.parse(rows.value()).getStateIndex() > stateIndex) {
          count++;
        }
      }
    }
    return count;
  }
}
