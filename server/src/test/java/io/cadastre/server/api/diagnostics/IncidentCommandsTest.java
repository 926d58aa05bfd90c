package io.cadastre.server.api.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.DirectoryOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.server.badinput.Said;
import io.cadastre.server.badinput.Shell;
import io.cadastre.server.testing.MasterCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** The commands against three masters, of which they know only one address. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class IncidentCommandsTest {
  private static final String LOGGER = IncidentCommandsTest.class.getName();

  @TempDir static Path directory;
  private static MasterCluster cluster;
  private static Shell shell;

  @BeforeAll
  static void start() {
    cluster = new MasterCluster(directory.resolve("cluster"));
    cluster.stop(2);
    cluster.start(
        2, Map.of("cadastre.master.list.view.idle", "1m", "cadastre.master.backup.keep", "9d"));
    shell = new Shell(directory, cluster.address(0));
  }

  @AfterEach
  void resetLevels() {
    run("log-level", "reset");
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static Said run(String... words) {
    return shell.run(
        Stream.concat(Stream.of(words), Stream.of("--timeout=3m")).toArray(String[]::new));
  }

  /** Runs `log-level`, and returns all output. {@link Said} would take loggers for stack traces. */
  private static String logLevel(int exit, String arguments) {
    Said said = run(("log-level " + arguments).split(" "));
    assertThat(said.exit()).as(said.toString()).isEqualTo(exit);
    return said.out() + said.err();
  }

  private static boolean isDebugEnabled() {
    return LoggerFactory.getLogger(LOGGER).isDebugEnabled();
  }

  @Test
  void configShowSetsExpectedDifferencesApart() {
    assertThat(run("config", "show").succeeds().out())
        .containsSubsequence(
            "Same on m1, m2, m3:",
            "  cadastre.master.list.view.idle = 60s  (m1, m2: default; m3: -D)\n",
            "Specific to each master:",
            "  cadastre.master.name\n    m1: m1  (-D)\n")
        .endsWith(
            """
            Different between masters:
              cadastre.master.backup.keep
                m1: 7d  (default)
                m2: 7d  (default)
                m3: 9d  (-D)
            """);
    Said differences = run("config", "show", "--diff");
    assertThat(differences.exit()).isEqualTo(1);
    assertThat(differences.out()).contains("backup.keep").doesNotContain("view.idle");
    assertThat(run("config", "show", "--diff", "storage").succeeds().out())
        .contains("cadastre.master.storage.dir", "No unexpected differences");
  }

  @Test
  void configShowSelectsAMasterAndAKey() {
    assertThat(
            run("config", "show", "--json", "--master", "m3", "cadastre.master.list.view.ttl")
                .succeeds()
                .out())
        .isEqualTo(
            "{\"type\":\"setting\",\"key\":\"cadastre.master.list.view.ttl\",\"agreement\":\"SAME\","
                + "\"masters\":[{\"master\":\"m3\",\"value\":\"10m\",\"source\":\"DEFAULT\","
                + "\"origin\":\"\"}]}\n");
  }

  @Test
  void aLogLevelIsSetShownAndReset() {
    assertThat(isDebugEnabled()).isFalse();
    assertThat(logLevel(0, "set " + LOGGER + " debug --for 1h"))
        .containsSubsequence("m1", "DEBUG", "expires in", "m2", "m3");
    assertThat(isDebugEnabled()).isTrue();
    assertThat(logLevel(0, "show --json --master " + cluster.address(1)))
        .contains("\"master\":\"m2\",\"logger\":\"" + LOGGER + "\",\"level\":\"DEBUG\"");
    logLevel(0, "reset " + LOGGER);
    assertThat(isDebugEnabled()).isFalse();
  }

  /**
   * Covers an unknown name in {@code --master}. The error lists the masters. The exit code is 2.
   */
  @Test
  @Tag("bad-input:incident.master")
  void anUnknownMasterIsRefused() {
    run("log-level", "set", "DEBUG", "--master", "m9").refuses(2, "'m9'", "[m1, m2, m3]");
    run("config", "show", "--master", "m1:x").refuses(2, "--master", "HOST:PORT");
    assertThat(isDebugEnabled()).isFalse();
  }

  /** Covers a key that no master reads. The error suggests a similar key. The exit code is 2. */
  @Test
  @Tag("bad-input:incident.key")
  void anUnknownKeyIsRefused() {
    run("config", "show", "cadastre.master.backup.kep")
        .refuses(2, "did you mean cadastre.master.backup.keep?");
    run("config", "show", "cadastre.token").refuses(2, "do not read cadastre.token");
    run("config", "show", "--diff", "--master", "m1").refuses(2, "omit --master");
  }

  /**
   * Covers an unknown level or logger. The error lists the levels, or suggests a similar logger and
   * {@code --force}. The exit code is 2.
   */
  @Test
  @Tag("bad-input:incident.level")
  void aWrongLevelOrLoggerIsRefused() {
    assertThat(logLevel(2, "set LOUD")).contains("got 'LOUD'", "TRACE");
    assertThat(logLevel(2, "set DEBUG io.cadastre")).contains("level: got 'io.cadastre'");
    assertThat(logLevel(2, "set DEBUG --for 0s")).contains("--for");
    assertThat(logLevel(2, "set io.cadastre.sever DEBUG"))
        .contains("did you mean io.cadastre.server?", "--force");
    assertThat(logLevel(0, "show")).doesNotContain("changed");
    assertThat(logLevel(0, "set io.cadastre.sever DEBUG --force")).contains("changed");
  }

  /**
   * Covers the audit log's logger, or DEBUG for a library or {@code root}. The error says why the
   * logger is protected. The exit code is 2.
   */
  @Test
  @Tag("bad-input:incident.logger")
  void aProtectedLoggerIsRefused() {
    assertThat(logLevel(2, "set io.cadastre.audit OFF")).contains("audit log");
    assertThat(logLevel(2, "set root DEBUG --force")).contains("libraries log credentials");
    assertThat(isDebugEnabled()).isFalse();
  }

  /**
   * Covers a bundle that exists or does not end in {@code .zip}, or a {@code --log-size} out of
   * range. The error names the value, and what was expected. The exit code is 2.
   */
  @Test
  @Tag("bad-input:incident.bundle")
  void aWrongFileOrSizeIsRefused(@TempDir Path out) throws IOException {
    Path existing = Files.writeString(out.resolve("old.zip"), "old");
    run("debug", "bundle", existing.toString()).refuses(2, "already exists");
    run("debug", "bundle", out + "/missing/b.zip").refuses(2, "no directory");
    run("debug", "bundle", out + "/b.tar.gz").refuses(2, ".zip");
    run("debug", "bundle", out.toString(), "--log-size", "16").refuses(2, "--log-size", "4KB");
    assertThat(existing).hasContent("old");
    assertThat(out.toFile().list()).containsExactly("old.zip");
  }

  @Test
  void aBundleShowsWhereTheApplierIsStuck(@TempDir Path out) throws IOException {
    CompletableFuture<Void> end = new CompletableFuture<>();
    int leader = cluster.leader();
    cluster.master(leader).stallUntil(end);
    try (MetadataClient client = cluster.client()) {
      var unused = client.async().createDirectory("/stuck", DirectoryOptions.DEFAULT);
      await().until(IncidentCommandsTest::isAnyThreadStalled);
      run("debug", "bundle", out + "/b.zip");
    } finally {
      end.complete(null);
    }
    Map<String, String> files = Bundles.unpack(out.resolve("b.zip"));
    String name = MasterCluster.name(leader);
    assertThat(files.get(name + "/threads.txt")).contains("stallUntil");
    assertThat(files).containsKeys(name + "/report.txt", name + "/metrics.txt");
  }

  private static boolean isAnyThreadStalled() {
    return Thread.getAllStackTraces().values().stream()
        .flatMap(Stream::of)
        .anyMatch(frame -> frame.getMethodName().contains("stallUntil"));
  }

  @Test
  @Order(Integer.MAX_VALUE)
  void allCommandsWorkWithoutAQuorum(@TempDir Path out) throws IOException {
    cluster.kill(1);
    cluster.kill(2);

    Said settings = run("config", "show");
    assertThat(settings.exit()).isEqualTo(7);
    assertThat(settings.out()).contains("Settings of m1:");
    assertThat(settings.err()).contains("No result from m2", "No result from m3");
    logLevel(5, "set DEBUG --master m2");
    logLevel(7, "set io.cadastre.server.api.diagnostics DEBUG");
    assertThat(isDebugEnabled()).isTrue();

    assertThat(run("debug", "bundle", out + "/b.zip").exit()).isEqualTo(7);
    Map<String, String> files = Bundles.unpack(out.resolve("b.zip"));
    assertThat(files.get("README.txt")).contains("Missing the files of m2", "refuses");
    assertThat(files.get("settings.txt")).contains("cadastre.master.name = m1");
    assertThat(files.get("m1/threads.txt")).contains("\"m1-timer-1\"");
    assertThat(files.get("m1/report.txt")).contains("[master] name: m1");
    assertThat(files.get("m1/members.json")).contains(cluster.address(2));
    assertThat(files.get("m1/metrics.txt")).contains("cadastre_raft_leader");
    assertThat(files.get("m1/log-levels.json")).contains("DEBUG");
    assertThat(files.get("m1/process.txt")).contains("pid: " + ProcessHandle.current().pid());
  }
}
