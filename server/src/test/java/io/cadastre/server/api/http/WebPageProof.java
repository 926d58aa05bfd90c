package io.cadastre.server.api.http;

import io.cadastre.core.testing.Needs;
import io.cadastre.core.testing.Tool;
import io.cadastre.server.badinput.Shell;
import io.cadastre.server.bootstrap.PlantedBug;
import io.cadastre.server.testing.MasterCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Run by `scripts/check web-page`: the page must show each event, and the times are printed. */
@Timeout(1_800)
@Needs(Tool.CHROMIUM)
class WebPageProof {
  @Test
  void aLoadAndAKilledLeaderAreShown(@TempDir Path directory) throws Exception {
    for (int i = 0; i < 2_000; i++) {
      Files.createDirectories(directory.resolve("store/d" + i));
    }
    Map<String, String> settings =
        Map.of(
            "cadastre.master.http.enabled", "true",
            "cadastre.master.ufs.deadline", "30s",
            "cadastre.master.raft.election.timeout.min", "500ms",
            "cadastre.master.raft.election.timeout.max", "900ms");
    try (MasterCluster cluster = new MasterCluster(directory, PlantedBug.NONE, settings);
        Chromium browser = new Chromium("about:blank")) {
      Shell shell = new Shell(directory, String.join(",", cluster.addresses()));
      shell
          .run("fs", "mount", "/data", directory + "/store", "--option", "requests.per.second=5")
          .succeeds();
      int leader = cluster.leader();
      String port = cluster.place((leader + 1) % MasterCluster.SIZE).replaceFirst(".*:", "");

      browser.value("location = 'http://127.0.0.1:" + port + "/#/cluster'");
      awaitShown("first view", browser, "h1", "are healthy");
      browser.value("sessionStorage.setItem('cadastre.identity', 'admin')");
      shell.run("fs", "load-metadata", "-R", "--async", "/data").succeeds();
      awaitShown("a load that has begun", browser, ".load", "/data");
      cluster.kill(leader);
      awaitShown("a killed leader", browser, "h1", MasterCluster.name(leader) + " is unreachable");
      awaitShown("the load under the next leader", browser, ".load", "files/s");
    }
  }

  private static void awaitShown(String what, Chromium browser, String selector, String text) {
    long start = System.nanoTime();
    browser.waitFor(
        "document.querySelector('%s')?.textContent.includes('%s')".formatted(selector, text));
    long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
    System.out.println("FIGURE " + what + ": " + millis + " ms");
  }
}
