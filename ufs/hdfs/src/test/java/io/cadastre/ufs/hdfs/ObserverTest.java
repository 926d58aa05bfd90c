package io.cadastre.ufs.hdfs;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.StoreEvents;
import io.cadastre.ufs.spi.StoreLookup;
import io.cadastre.ufs.spi.UfsLocation;
import io.cadastre.ufs.spi.UfsSettings;
import io.cadastre.ufs.spi.UnderFileSystem;
import io.cadastre.ufs.spi.UnderFileSystems;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.hadoop.hdfs.HdfsConfiguration;
import org.apache.hadoop.hdfs.MiniDFSCluster;
import org.apache.hadoop.hdfs.MiniDFSNNTopology;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A name service whose reads go to an observer, which learns of changes when the log is rolled. */
class ObserverTest {
  @TempDir Path directory;
  @TempDir Path site;

  @Test
  void aMasterSeesWhatAnotherClientHasWrittenBefore() throws Exception {
    HdfsConfiguration configuration = new HdfsConfiguration();
    configuration.set("dfs.namenode.state.context.enabled", "true");
    configuration.set("dfs.ha.tail-edits.period", "100ms");
    try (MiniDFSCluster cluster =
        new MiniDFSCluster.Builder(configuration, directory.toFile())
            .nnTopology(MiniDFSNNTopology.simpleHATopology(3))
            .numDataNodes(0)
            .build()) {
      cluster.transitionToActive(0);
      cluster.transitionToObserver(2);
      SiteFiles.write(site, "watched", cluster, "ObserverReadProxyProvider");
      try (UnderFileSystem store = open()) {
        assertThat(look(store, "d", cluster)).isEqualTo(StoreLookup.ABSENT);
        cluster.getFileSystem(0).mkdirs(new org.apache.hadoop.fs.Path("/d"));
        assertThat(look(store, "d", cluster)).isInstanceOf(StoreLookup.Present.class);
      }
      assertEventsArrive(cluster);
    }
  }

  private void assertEventsArrive(MiniDFSCluster cluster) throws Exception {
    Map<String, String> options = Map.of("hdfs.conf.dir", site.toString(), "hdfs.events", "true");
    StoreDeadline deadline = StoreDeadline.after(Duration.ofSeconds(30));
    try (StoreEvents events =
        new HdfsUnderFileSystemFactory()
            .openEvents(UfsLocation.parse("hdfs://watched/"), UfsSettings.of(options))
            .orElseThrow()) {
      events.check(deadline);
      String position = events.next("", 10, deadline).position();
      cluster.getFileSystem(0).mkdirs(new org.apache.hadoop.fs.Path("/e"));
      assertThat(events.next(position, 10, deadline).changes())
          .extracting(change -> change.place().path())
          .containsExactly("e", "");
    }
  }

  /** Rolls the log only once the question is under way. */
  private static StoreLookup look(UnderFileSystem store, String path, MiniDFSCluster cluster) {
    CompletableFuture<StoreLookup> answer =
        CompletableFuture.supplyAsync(
            () -> store.status(path, StoreDeadline.after(Duration.ofSeconds(30))));
    Awaitility.await()
        .until(() -> {
          cluster.getNameNodeRpc(0).rollEditLog();
          return answer.isDone();
        });
    return answer.join();
  }

  private UnderFileSystem open() {
    return new UnderFileSystems()
        .open(
            "hdfs://watched/",
            Map.of(
                "hdfs.conf.dir",
                site.toString(),
                // What site files may say for clients that are content with less.
                "dfs.client.failover.observer.auto-msync-period.watched",
                "1h"));
  }
}
