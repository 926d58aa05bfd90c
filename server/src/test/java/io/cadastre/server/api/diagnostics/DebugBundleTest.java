package io.cadastre.server.api.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.client.MetadataClient;
import io.cadastre.core.api.proto.BundleFileRequest;
import io.cadastre.core.api.proto.KnownMembers;
import io.cadastre.core.api.proto.QuorumInfo;
import io.cadastre.core.api.proto.Report;
import io.cadastre.core.api.proto.ReportLine;
import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.config.Configuration;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.mount.MountOption;
import io.cadastre.core.token.AccessToken;
import io.cadastre.server.api.call.AuditLog;
import io.cadastre.server.api.call.CallerResolver;
import io.cadastre.server.api.call.TestingCallers;
import io.cadastre.server.api.rpc.DiagnosticsGrpcService;
import io.cadastre.server.badinput.Said;
import io.cadastre.server.badinput.Shell;
import io.cadastre.ufs.spi.SecretOptions;
import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.core.LoggerContext;
import org.apache.logging.log4j.core.appender.FileAppender;
import org.apache.logging.log4j.core.config.LoggerConfig;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** `debug bundle` against the real service, whose sources each test controls. */
class DebugBundleTest {
  @TempDir Path directory;

  private final LoggerConfig root =
      ((LoggerContext) LogManager.getContext(false)).getConfiguration().getRootLogger();
  private final List<Server> servers = new ArrayList<>();
  private final List<MountOption> mountOptions = new ArrayList<>();
  private final StringBuffer auditLines = new StringBuffer();
  private final AuditLog audit = new AuditLog("m1", auditLines::append);
  private FileAppender appender;
  private Path log;
  private Path bundle;

  @BeforeEach
  void logToAFile() {
    log = directory.resolve("m1.log");
    bundle = directory.resolve("bundle.zip");
    appender = FileAppender.newBuilder().setName("bundle").withFileName(log.toString()).build();
    appender.start();
    root.addAppender(appender, Level.OFF, null);
  }

  @AfterEach
  void stop() {
    root.removeAppender(appender.getName());
    appender.stop();
    servers.forEach(Server::shutdownNow);
    audit.close();
  }

  /** Returns the address. */
  private String serve(BindableService... services) throws IOException {
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0)).directExecutor();
    List.of(services).forEach(builder::addService);
    Server server = builder.build().start();
    servers.add(server);
    return "127.0.0.1:" + server.getPort();
  }

  private String master(Configuration configuration, Supplier<Report> report) throws IOException {
    Diagnostics.Sources sources =
        new Diagnostics.Sources(
            "1.0",
            () -> KnownMembers.newBuilder().setNode("m1").build(),
            report,
            QuorumInfo::getDefaultInstance,
            () -> "metric 1\n",
            () -> mountOptions);
    CallerResolver callers = TestingCallers.simple();
    return serve(
        new DiagnosticsGrpcService(
            new Diagnostics(configuration, sources), new DiagnosticThreads("m1"), callers, audit));
  }

  private String master() throws IOException {
    return master(Configuration.defaults(), () -> report("fine"));
  }

  private static Report report(String warning) {
    return Report.newBuilder()
        .addLines(
            ReportLine.newBuilder().setSection("warnings").setKey("warning").setValue(warning))
        .build();
  }

  private Said bundle(String masters, String... options) {
    List<String> words = new ArrayList<>(List.of("debug", "bundle", bundle.toString()));
    words.addAll(List.of(options));
    return new Shell(directory, masters).run(words.toArray(String[]::new));
  }

  private MountOption secretInFile(String name, String secret) throws IOException {
    return new MountOption(
        "s3.secret.key", "file:" + Files.writeString(directory.resolve(name), secret));
  }

  @Test
  void noSecretThatReachedTheLogIsInTheBundle() throws IOException {
    mountOptions.add(secretInFile("mounted", "never-read-by-this-process"));
    Path rotating = Files.writeString(directory.resolve("two"), "first-of-the-webhook # new\n");
    mountOptions.add(new MountOption(MountOption.WEBHOOK_SECRET, "file:" + rotating));
    SecretOptions.resolve(List.of(secretInFile("unmounted", "read-before-an-unmount")));
    Configuration configuration =
        Configuration.defaults()
            .with(ConfigKeys.BACKUP_REPOSITORY, "s3://id:in%2Fthe-uri@bucket/", "-D")
            .with(ConfigKeys.BACKUP_OPTIONS, "s3.secret.key=literal-option", "-D");
    List<String> secrets =
        List.of(
            "never-read-by-this-process",
            "first-of-the-webhook",
            "read-before-an-unmount",
            "in%2Fthe-uri",
            "in/the-uri",
            "literal-option",
            "of-the-keystore",
            AccessToken.create().secretText());
    Files.write(log, secrets.stream().map(secret -> "WARN it said " + secret + " today").toList());
    System.setProperty("bundle.test.keyStorePassword", "of-the-keystore");
    try {
      bundle(master(configuration, () -> report("cannot use literal-option")), "--timeout=3m")
          .succeeds();
    } finally {
      System.clearProperty("bundle.test.keyStorePassword");
    }

    Map<String, String> files = Bundles.unpack(bundle);
    assertThat(files.toString()).doesNotContain(secrets);
    assertThat(files.get("m1/server.log").lines())
        .hasSize(secrets.size())
        .allMatch(line -> line.matches("WARN it said .*\\*\\*\\* today"));
    assertThat(files).doesNotContainKey("m1/audit.log");
    assertThat(Files.getPosixFilePermissions(bundle))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    audit.close();
    assertThat(auditLines.toString()).contains("op=debug_bundle path=threads.txt result=OK");
  }

  @Test
  void aLogIsLimitedToItsEnd() throws IOException {
    List<String> lines =
        IntStream.range(0, 200_000).mapToObj(i -> "line " + (1_000_000_000 + i)).toList();
    Files.write(log, lines);
    bundle(master(), "--log-size=2MB", "--timeout=3m").succeeds();
    String expected = String.join("\n", lines.subList(lines.size() - (2 << 20) / 16, lines.size()));
    assertThat(Bundles.unpack(bundle).get("m1/server.log").equals(expected + "\n")).isTrue();
  }

  @Test
  void aReportThatHangsDoesNotBlockTheThreadDumpThatShowsIt() throws IOException {
    CompletableFuture<Void> started = new CompletableFuture<>();
    CompletableFuture<Report> never = new CompletableFuture<>();
    String master =
        master(
            Configuration.defaults(),
            () -> {
              started.complete(null);
              return never.join();
            });
    try (MetadataClient client = MetadataClient.builder().masters(master).user("admin").build()) {
      MetadataClient impatient = client.withTimeout(Duration.ofMillis(200));
      do {
        assertThatThrownBy(() -> read(impatient, master, "report.txt"))
            .isInstanceOf(MetadataException.class);
      } while (!started.isDone());
      assertThat(read(client.withTimeout(Duration.ofMinutes(3)), master, "threads.txt"))
          .containsSubsequence("m1-diagnostics-report.txt", "CompletableFuture.join");
    } finally {
      never.complete(Report.getDefaultInstance());
    }
  }

  private static String read(MetadataClient client, String master, String name) throws IOException {
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    BundleFileRequest request = BundleFileRequest.newBuilder().setName(name).build();
    client.admin().diagnostics().readBundleFile(master, request, text);
    return text.toString(StandardCharsets.UTF_8);
  }

  @Test
  void aFileThatFailsIsNamedAndTheOthersAreCollected() throws IOException {
    Files.delete(log);
    Said said = bundle(master(), "--timeout=3m", "--json");
    assertThat(said.exit()).isEqualTo(7);
    assertThat(said.out()).contains("\"file\":\"server.log\"", "\"complete\":false");
    Map<String, String> files = Bundles.unpack(bundle);
    assertThat(files).containsKeys("m1/threads.txt", "m1/metrics.txt", "m1/log-levels.json");
    assertThat(files.get("README.txt")).contains("Missing m1/server.log", "no such file");
  }

  @Test
  void aMasterThatHangsIsNamedAndLeavesNoFile() throws IOException {
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String address = "127.0.0.1:" + silent.getLocalPort();
      bundle(address, "--timeout=200ms").refuses(5, address + ": no response within 200 ms");
    }
    assertThat(directory.toFile().list()).containsExactly("m1.log");
  }

  @Test
  void aRaftPortIsNamed() throws IOException {
    String raftPort = serve();

    Said said = bundle(String.join(",", master(), raftPort), "--timeout=3m");
    assertThat(said.exit()).isEqualTo(7);
    assertThat(said.err()).contains(raftPort + ": is a Raft port");
  }
}
