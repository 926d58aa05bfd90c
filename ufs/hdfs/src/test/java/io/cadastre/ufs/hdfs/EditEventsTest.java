package io.cadastre.ufs.hdfs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.StoreEvents;
import io.cadastre.ufs.spi.StoreEvents.Batch;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsSettings;
import io.cadastre.ufs.spi.UnderFileSystems;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.hadoop.fs.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a name node tells of its edits: from a position on, and until it has forgotten them. */
class EditEventsTest {
  private static StoreEvents open(TestCluster cluster, Map<String, String> more) {
    Map<String, String> options = new HashMap<>(more);
    options.put(HdfsSettings.EVENTS, "true");
    return new UnderFileSystems()
        .openEvents("hdfs://" + cluster.authority() + "/data", UfsSettings.of(options))
        .orElseThrow();
  }

  private static StoreDeadline soon() {
    return StoreDeadline.afterMillis(10_000);
  }

  private static List<String> told(Batch batch) {
    return batch.changes().stream().map(c -> c.scope() + " /" + c.place().path()).toList();
  }

  private static void assertPausesOnlyWithoutABacklog(TestCluster cluster) throws Exception {
    try (StoreEvents events = open(cluster, Map.of(HdfsSettings.EVENTS_INTERVAL, "1h"))) {
      String begin = events.next("", 100, soon()).position();
      // An answer has 1,000 events.
      for (String top : List.of("/x", "/y", "/z")) {
        cluster.files().mkdirs(new Path(top.repeat(400)));
      }
      Batch full = events.next(begin, 1_000, soon());
      assertThat(events.backlog()).hasValue(200);
      Batch rest = events.next(full.position(), 1_000, soon());
      assertThat(rest.changes()).hasSize(201);
      assertThat(events.backlog()).hasValue(0);

      cluster.files().mkdirs(new Path("/data/paused"));
      assertThat(told(events.next(rest.position(), 1_000, StoreDeadline.afterMillis(500))))
          .isEmpty();
    }
  }

  /**
   * Covers {@code hdfs.events=true} for a user who is not an HDFS superuser. The error says that
   * the edits cannot be read, and gives the NameNode's reason. The exit code is 4.
   */
  @Test
  @Tag("bad-input:events.superuser")
  void editsAreReadOnFromThePositionAndTellWhatIsMissing(@TempDir java.nio.file.Path directory)
      throws Exception {
    try (TestCluster cluster = TestCluster.start(directory, 0, 1_000)) {
      String position;
      try (StoreEvents events = open(cluster, Map.of())) {
        events.check(soon());
        Batch first = events.next("", 100, soon());
        assertThat(first.gap()).hasValue("the edit log is being read for the first time");
        cluster.files().mkdirs(new Path("/data/a"));
        Batch made = events.next(first.position(), 100, soon());
        assertThat(told(made)).contains("ENTRY /data/a");
        position = made.position();
      }
      cluster.files().rename(new Path("/data/a"), new Path("/data/b"));
      cluster.files().delete(new Path("/data/b"), true);
      try (StoreEvents events = open(cluster, Map.of())) {
        Batch missed = events.next(position, 100, soon());
        assertThat(told(missed)).contains("SUBTREE /data/a", "SUBTREE /data/b");
        assertThat(missed.gap()).isEmpty();
        // Not taken: it comes again.
        assertThat(told(events.next(position, 100, soon()))).isEqualTo(told(missed));
        Batch ahead = events.next("1000000", 100, soon());
        assertThat(ahead.gap().orElseThrow()).contains("but was at 1000000 before");
      }
      cluster.forgetEdits();
      cluster.files().mkdirs(new Path("/data/late"));
      try (StoreEvents events = open(cluster, Map.of())) {
        Batch trimmed = events.next(position, 100, soon());
        assertThat(trimmed.gap().orElseThrow())
            .startsWith("the NameNode no longer has the edits from transaction ");
        assertThat(told(events.next(trimmed.position(), 100, soon())))
            .containsExactly("ENTRY /data/late", "ENTRY /data");
      }
      assertPausesOnlyWithoutABacklog(cluster);
      try (StoreEvents events = open(cluster, Map.of(HdfsSettings.USER, "somebody"))) {
        assertThatThrownBy(() -> events.check(soon()))
            .isInstanceOfSatisfying(
                UfsException.class, e -> assertThat(e.kind()).isEqualTo(UfsException.Kind.DENIED))
            .hasMessageContaining("Cannot read the edits of hdfs://")
            .hasMessageContaining("uperuser");
      }
    }
  }
}
