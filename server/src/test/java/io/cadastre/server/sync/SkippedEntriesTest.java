package io.cadastre.server.sync;

import static io.cadastre.server.sync.SyncFixture.ALL;
import static io.cadastre.server.sync.SyncFixture.ALL_AGAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.client.CallerIdentity;
import io.cadastre.client.DeleteOptions;
import io.cadastre.client.FeedOptions;
import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.client.Served;
import io.cadastre.server.badinput.Said;
import io.cadastre.server.badinput.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every read that lacks an entry which a sync had to skip says so, not only the one that syncs. */
class SkippedEntriesTest {
  private static final String ONE =
      "1 entry of the store was skipped: /o/a/b/M\\xFCller (name is not UTF-8)";

  @TempDir Path directory;
  private Path local;
  private SyncFixture sync;

  @BeforeEach
  void create() throws Exception {
    sync = new SyncFixture(directory.resolve("master"));
    local = Files.createDirectories(directory.resolve("store"));
    sh("mkdir -p a/b clean; touch a/b/plain a/b/$'M\\xfcller'; mkfifo clean/pipe");
  }

  @AfterEach
  void stop() throws Exception {
    sync.close();
    sh("rm -rf ./*");
  }

  private void start() {
    sync.start();
    sync.client.mount("/o", "file://" + local, MountOptions.DEFAULT.withWritable(true));
  }

  private void sh(String command) throws IOException, InterruptedException {
    assertThat(
            new ProcessBuilder("bash", "-c", command).directory(local.toFile()).start().waitFor())
        .isZero();
  }

  private static Served listing(MetadataClient client, String path, boolean recursive) {
    try (ListStream pages = client.list(path, ListOptions.DEFAULT.withRecursive(recursive))) {
      return pages.next().served();
    }
  }

  private static String watched(MetadataClient client) {
    return client.feeds().read("/o", "now", 10, Duration.ZERO).served().staleReason();
  }

  private String counted(String path) {
    return sync.client.count(path).served().staleReason();
  }

  @Test
  void eachReadThatWouldIncludeThemReportsThemAlsoAfterARestart() {

    start();
    assertThat(counted("/o")).isEqualTo(ONE);
    sync.client.feeds().create("/o", FeedOptions.DEFAULT);
    sync.master.restart();
    sync.client = sync.master.client();

    assertThat(counted("/")).isEqualTo(ONE);
    assertThat(listing(sync.client, "/o", true).skippedEntries()).isEqualTo(1);
    assertThat(listing(sync.client, "/o/a/b", false).staleReason()).isEqualTo(ONE);
    assertThat(watched(sync.client)).isEqualTo(ONE);
    assertThat(listing(sync.client, "/o/a", false).staleReason()).isEmpty();
    assertThat(counted("/o/clean")).isEmpty();
    assertThat(sync.client.getStatus("/o/a/b").served().staleReason()).isEmpty();
  }

  @Test
  void theReportFollowsRenamesAndEndsWithADeleteOrACompleteListing() throws Exception {
    sh("touch clean/$'\\xfc1' clean/$'\\xfc2'");
    start();
    sync.load("/o", ALL);
    sync.client.rename("/o/a/b", "/o/clean/b", false);
    assertThat(counted("/o/a")).isEmpty();
    assertThat(counted("/o/clean"))
        .startsWith("3 entries of the store were skipped, for example /o/clean/\\xFC");

    sh("rm clean/$'\\xfc'?");
    sync.load("/o/clean", ALL_AGAIN.withDryRun(true));
    assertThat(counted("/o")).startsWith("3 entries");
    sync.load("/o/clean", ALL_AGAIN);
    assertThat(counted("/o")).isEqualTo(ONE.replace("/a/", "/clean/"));

    sync.client.delete("/o/clean", DeleteOptions.DEFAULT.withRecursive(true).withUnchecked(true));
    assertThat(counted("/")).isEmpty();
  }

  @Test
  void theReasonHidesTheNamesThatTheCallerMayNotList() throws Exception {
    sh("chmod 700 a/b");
    start();
    sync.load("/o", ALL);
    sync.client.feeds().create("/o", FeedOptions.DEFAULT);
    MetadataClient bob = sync.client.withCaller(new CallerIdentity("bob", List.of()));

    assertThat(watched(bob)).contains("was skipped: /o/a/b/").doesNotContain("ller");
  }

  @Test
  void anInventoryFailsUnlessSkippedEntriesAreAllowed() {
    start();
    sync.load("/o", ALL);
    Shell shell = new Shell(directory, sync.master.address());

    shell
        .run("fs", "inventory", "/o")
        .refuses(7, "would be incomplete", "not UTF-8", "--allow-skipped");
    Said allowed = shell.run("fs", "inventory", "/o", "--allow-skipped").succeeds();
    assertThat(allowed.out()).contains("/o/a/b/plain");
    assertThat(allowed.err()).contains("was skipped");
  }

  @Test
  void aWatchFailsUnlessSkippedEntriesAreAllowed() {
    start();
    sync.load("/o", ALL);
    sync.client.feeds().create("/o", FeedOptions.DEFAULT);
    Shell shell = new Shell(directory, sync.master.address());

    shell.run("fs", "watch", "/o", "--once").refuses(7, "not UTF-8", "--allow-skipped");
    Said allowed = shell.run("fs", "watch", "/o", "--once", "--existing", "--allow-skipped");
    assertThat(allowed.succeeds().out()).contains("/o/a/b/plain");
  }

  @Test
  void aCommandThatOmitsASkippedEntryExitsWith7() {
    start();
    Shell shell = new Shell(directory, sync.master.address());

    for (String line :
        List.of("ls /o/a/b", "ls -R /o", "find /o", "du /o", "count /o", "stat /o/a/b/*")) {
      Said said = shell.run(("fs " + line).split(" "));
      assertThat(said.exit()).as(line).isEqualTo(7);
      assertThat(said.err()).as(line).contains(ONE);
      assertThat(said.out()).as(line).contains("/o");
    }
    shell.run("fs", "ls", "/o", "/o/clean", "/o/a/b/plain").succeeds();
  }

  @Test
  void aRecursiveChangeNamesWhatItCannotReach() {
    start();
    sync.load("/o", ALL);

    Said said = new Shell(directory, sync.master.address()).run("fs", "chmod", "-R", "g+w", "/o/a");

    assertThat(said.out() + said.err()).contains(ONE);
  }
}
