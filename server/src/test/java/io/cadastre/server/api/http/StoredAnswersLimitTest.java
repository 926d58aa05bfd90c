package io.cadastre.server.api.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.core.testing.ManualTimeSource;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.testing.TestMaster;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** HTTP clients, with and without acknowledgments, at a master that keeps 10 answers. */
@Timeout(300)
class StoredAnswersLimitTest {
  private final ManualTimeSource time = new ManualTimeSource(System.currentTimeMillis());
  private final long mintedMillis = time.wallMillis();
  private TestMaster master;
  private TestingApi api;

  @BeforeEach
  void start(@TempDir Path directory) {
    master =
        TestMaster.in(directory)
            .withHttp()
            .with("cadastre.master.operations.max", "10")
            .with("cadastre.master.operations.ttl", "1d")
            .withClusterTime(time)
            .start();
    api = new TestingApi(master);
  }

  @AfterEach
  void stop() {
    master.close();
  }

  private String mkdir(long sequence) throws Exception {
    return api.post("mkdir", body(sequence), "Operation-Id", id(sequence));
  }

  private String mkdir(long sequence, String answeredBelow) throws Exception {
    return api.post(
        "mkdir",
        body(sequence),
        "Operation-Id",
        id(sequence),
        "Operations-Answered-Below",
        answeredBelow);
  }

  private String id(long sequence) {
    return mintedMillis + "-4711-" + sequence;
  }

  private static String body(long sequence) {
    return "{\"path\":\"/d" + sequence + "\"}";
  }

  private long stored() {
    try (AppliedView view = master.view()) {
      return view.operationCount();
    }
  }

  @Test
  void aClientThatNeverAcknowledgesGetsNobodyRefused() throws Exception {
    for (int sequence = 1; sequence <= 30; sequence++) {
      assertThat(mkdir(sequence)).isEqualTo("OK");
    }
    assertThat(api.post("mkdir", "{\"path\":\"/another-client\"}")).isEqualTo("OK");
    assertThat(mkdir(1)).as("a retry while the answer is recent").isEqualTo("OK");

    await()
        .until(() -> {
          time.advance(Duration.ofSeconds(30));
          return stored() <= 10;
        });

    assertThat(mkdir(1))
        .as("a retry after the answer was removed")
        .isEqualTo("OPERATION_ID_EXPIRED");
    assertThat(mkdir(31)).isEqualTo("OK");
  }

  /**
   * Covers an {@code Operations-Answered-Below} header that is not a number, exceeds the request's
   * sequence, or comes without {@code Operation-Id}. The error is INVALID_ARGUMENT, with the
   * expected form. The status is 400.
   */
  @Test
  @Tag("bad-input:http.answered.below")
  void acknowledgedAnswersAreRemoved() throws Exception {
    for (int sequence = 1; sequence <= 5; sequence++) {
      assertThat(mkdir(sequence, Integer.toString(Math.min(sequence, 4)))).isEqualTo("OK");
    }

    await().until(() -> stored() == 2);

    assertThat(mkdir(3)).isEqualTo("OPERATION_ID_EXPIRED");
    assertThat(mkdir(4)).isEqualTo("OK");
    assertThat(mkdir(6, "7")).isEqualTo("INVALID_ARGUMENT");
    assertThat(mkdir(6, "all")).isEqualTo("INVALID_ARGUMENT");
    assertThat(api.post("mkdir", body(6), "Operations-Answered-Below", "6"))
        .isEqualTo("INVALID_ARGUMENT");
  }
}
