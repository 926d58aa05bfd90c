package io.cadastre.server.api.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.LoadOptions;
import io.cadastre.client.MountOptions;
import io.cadastre.core.testing.ManualTimeSource;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.ufs.testing.Gate;
import io.cadastre.ufs.testing.MemoryStore;
import io.cadastre.ufs.testing.StoreOperation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An HTTP client that waits for a recursive delete which takes longer than every time limit. */
@Timeout(300)
class LongChangesTest {
  private static final String DELETE = "{\"path\":\"/m/tree\",\"recursive\":true}";

  private final ManualTimeSource time = new ManualTimeSource(System.currentTimeMillis());
  private final String id = time.wallMillis() + "-4711-1";
  private final String name = "long-" + UUID.randomUUID();
  private final MemoryStore store = MemoryStore.named(name);
  private TestMaster master;
  private TestingApi api;

  @BeforeEach
  void start(@TempDir Path directory) {
    master =
        TestMaster.in(directory)
            .caching()
            .withInMemoryJournal()
            .withHttp()
            .with("cadastre.master.call.timeout", "10m")
            .with("cadastre.master.ufs.deadline", "10m")
            .withClusterTime(time)
            .start();
    api = new TestingApi(master);
    store.write("tree/a/file", 1);
    store.write("tree/b/file", 1);
    master.client().mount("/m", store.uri(), MountOptions.DEFAULT.withWritable(true));
    master.client().loadMetadata("/m", LoadOptions.DEFAULT.withRecursive(true), progress -> {});
  }

  @AfterEach
  void stop() {
    store.faults().clear();
    master.close();
    MemoryStore.forget(name);
  }

  private String delete() throws Exception {
    return api.post("delete", DELETE, "Operation-Id", id, "Cadastre-Progress", "10ms");
  }

  /**
   * Stores an answer that is 4 minutes old, and waits for the scan that removes it 7 minutes later.
   */
  private void outlastAnswer(String clientAndSequence, int answersLeft) throws Exception {
    String old = time.wallMillis() - Duration.ofMinutes(4).toMillis() + "-" + clientAndSequence;
    String mkdir = "{\"path\":\"/" + clientAndSequence + "\"}";
    assertThat(api.post("mkdir", mkdir, "Operation-Id", old)).isEqualTo("OK");
    time.advance(Duration.ofMinutes(7));
    await().until(() -> stored() <= answersLeft);
  }

  @Test
  void theOperationIdOutlastsItsTtl() throws Exception {
    Gate comparison = store.faults().on(StoreOperation.LIST).at("tree/b").pause();
    assertThat(delete()).isEqualTo("OUTCOME_UNKNOWN");
    comparison.awaitArrival();

    time.advance(Duration.ofMinutes(4));
    outlastAnswer("4711-2", 0);
    assertThat(delete()).isEqualTo("OUTCOME_UNKNOWN");
    comparison.release();

    await().until(() -> delete().equals("OK"));
    assertThat(store.exists("tree")).isFalse();
    // The id is below its client's watermark by now.
    outlastAnswer("4712-1", 1);
    assertThat(delete()).isEqualTo("OK");
  }

  private long stored() {
    try (AppliedView view = master.view()) {
      return view.operationCount();
    }
  }

  /**
   * Covers a {@code Cadastre-Progress} header that is not a duration, or comes without {@code
   * Operation-Id}. The error is INVALID_ARGUMENT, with the expected form. The status is 400.
   */
  @Test
  @Tag("bad-input:http.progress")
  void theHeaderNeedsADurationAndAnOperationId() throws Exception {
    assertThat(api.post("delete", DELETE, "Operation-Id", id, "Cadastre-Progress", "soon"))
        .isEqualTo("INVALID_ARGUMENT");
    assertThat(api.post("delete", DELETE, "Cadastre-Progress", "1s")).isEqualTo("INVALID_ARGUMENT");
    assertThat(store.exists("tree")).isTrue();
  }
}
