package io.cadastre.server.security;

import static io.cadastre.server.security.OpensslFiles.https;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.AttributeChanges;
import io.cadastre.client.DirectoryOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MetadataClientBuilder;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.api.proto.ReadLevel;
import io.cadastre.core.api.proto.TopRequest;
import io.cadastre.core.config.ClusterMember;
import io.cadastre.core.config.ClusterMembers;
import io.cadastre.core.config.ReadFrom;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.tls.CertificateMaker;
import io.cadastre.core.tls.ReloadingTls;
import io.cadastre.core.tls.ShownCertificate;
import io.cadastre.core.tls.TlsFiles;
import io.cadastre.core.token.AccessToken;
import io.cadastre.server.badinput.Said;
import io.cadastre.server.badinput.Shell;
import io.cadastre.server.bootstrap.PlantedBug;
import io.cadastre.server.testing.MasterCluster;
import io.cadastre.server.testing.RecordedAudit;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three masters with TLS on all ports, where whoever proves nothing gets nothing. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SecureClusterTest {
  private static final Duration YEAR = Duration.ofDays(365);
  private static final String GROUPS = "analysts = anna\n";

  private Path directory;
  private CertificateMaker maker;
  private MasterCluster cluster;
  private RecordedAudit audit;

  @BeforeAll
  void start(@TempDir Path temporary) throws Exception {
    directory = temporary;
    audit = new RecordedAudit();
    maker = CertificateMaker.create("ca", YEAR);
    TlsFiles master = files("master", maker.master("m", List.of("127.0.0.1"), YEAR), maker);
    cluster =
        new MasterCluster(
            directory.resolve("masters"),
            PlantedBug.NONE,
            Map.of(
                "cadastre.tls.ca",
                master.authorities().toString(),
                "cadastre.tls.certificate",
                master.certificate().orElseThrow().toString(),
                "cadastre.tls.key",
                master.key().orElseThrow().toString(),
                "cadastre.security.authentication",
                "certificate, token",
                "cadastre.security.impersonators",
                "trino",
                "cadastre.security.impersonation.rules",
                "presto=@analysts",
                "cadastre.security.groups.file",
                write("groups", GROUPS).toString(),
                "cadastre.security.supergroup",
                "admins",
                "cadastre.master.http.enabled",
                "true"));
  }

  @AfterAll
  void stop() {
    cluster.close();
    audit.close();
  }

  private TlsFiles files(String name, CertificateMaker.Issued issued, CertificateMaker believed)
      throws Exception {
    return new TlsFiles(
        Optional.of(write(name + ".crt", issued.certificatePem())),
        Optional.of(write(name + ".key", issued.keyPem())),
        write(name + ".ca", believed.authority().certificatePem()));
  }

  private Path write(String name, String text) throws IOException {
    Path file = Files.writeString(directory.resolve(name), text);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    return file;
  }

  private MetadataClientBuilder client() {
    return MetadataClient.builder()
        .masters(cluster.addresses())
        .callTimeout(Duration.ofSeconds(20));
  }

  private MetadataClientBuilder user(String name, String... groups) throws Exception {
    return client().tls(files(name, maker.user(name, List.of(groups), YEAR), maker));
  }

  private static void refused(ErrorCode code, String words, Runnable call) {
    assertThatThrownBy(call::run)
        .isInstanceOfSatisfying(
            MetadataException.class, e -> assertThat(e.code()).as(e.getMessage()).isEqualTo(code))
        .hasMessageContaining(words);
  }

  /**
   * Covers a call on behalf of another user. The error names the certificate's user, "who may not
   * act as" the other user. The exit code is 3.
   */
  @Test
  @Tag("bad-input:tls.name")
  void everybodyIsWhoHisCertificateSays() throws Exception {
    try (MetadataClient admin = user("root-of-all", "admins").build();
        MetadataClient alice = user("alice", "staff").build();
        MetadataClient engine = user("trino").user("alice").build();
        MetadataClient liar = user("mallory").user("alice").build()) {
      admin.createDirectory("/home");
      admin.setAttributes("/home", AttributeChanges.NONE.mode(0777));
      alice.createDirectory("/home/alice");
      assertThat(admin.getStatus("/home/alice").value().getOwner()).isEqualTo("alice");
      engine.createDirectory("/home/alice/by-trino");
      assertThat(admin.getStatus("/home/alice/by-trino").value().getOwner()).isEqualTo("alice");
      refused(
          ErrorCode.PERMISSION_DENIED,
          "The certificate belongs to 'mallory', who may not act as 'alice'",
          () -> liar.getStatus("/home"));
      refused(
          ErrorCode.PERMISSION_DENIED,
          "'alice' is not authorized for this operation",
          () -> alice.admin().report(cluster.address(0)));
      assertThat(admin.admin().report(cluster.address(0))).isNotNull();
    }
  }

  @Test
  void onlyAnOperatorCanStartADrill() throws Exception {
    TlsFiles tls = files("dora", maker.user("dora", List.of(), YEAR), maker);
    Path settings =
        write(
            "dora.properties",
            "cadastre.tls.ca=%s%ncadastre.tls.certificate=%s%ncadastre.tls.key=%s%n"
                .formatted(
                    tls.authorities(), tls.certificate().orElseThrow(), tls.key().orElseThrow()));
    new Shell(directory, String.join(",", cluster.addresses()), settings)
        .run("drill", "--fault=:")
        .refuses(3, "requires an operator");
  }

  @Test
  void onlyOperatorsSeeTopAndTheMastersAuthenticateToEachOther() throws Exception {
    TopRequest top = TopRequest.getDefaultInstance();
    try (MetadataClient operator = user("olga", "operators").build();
        MetadataClient alice = user("alice", "staff").build()) {
      refused(ErrorCode.PERMISSION_DENIED, "requires an operator", () -> alice.admin().top(top));
      await()
          .untilAsserted(() -> {
            assertThat(operator.admin().top(top).getMastersList())
                .hasSize(MasterCluster.SIZE)
                .allMatch(master -> master.getWindowMillis() > 0);
            refused(
                ErrorCode.NOT_FOUND,
                "is not running",
                () -> alice.pinnedTo(cluster.address(0)).admin().cancelCall("1@m2"));
          });
    }
  }

  /**
   * Covers a caller without a client certificate, with a certificate from another CA, or with plain
   * text to a TLS port. The error is UNAUTHENTICATED with the keys to set, or a connection error:
   * "it may require TLS" or "it may not accept the certificate".
   */
  @Test
  @Tag("bad-input:tls.caller")
  void whoProvesNothingGetsNothing() throws Exception {
    CertificateMaker foreign = CertificateMaker.create("ca", YEAR);
    TlsFiles none =
        new TlsFiles(
            Optional.empty(),
            Optional.empty(),
            write("only.ca", maker.authority().certificatePem()));
    TlsFiles eve = files("eve", foreign.user("root", List.of("admins"), YEAR), maker);
    Files.writeString(
        eve.authorities(), foreign.authority().certificatePem(), StandardOpenOption.APPEND);
    Duration briefly = Duration.ofSeconds(3);
    try (MetadataClient plain = client().callTimeout(briefly).build();
        MetadataClient nameless = client().tls(none).user("root").build();
        MetadataClient stranger = client().callTimeout(briefly).tls(eve).build()) {
      refused(ErrorCode.UNAUTHENTICATED, "cadastre.tls.certificate", () -> nameless.getStatus("/"));
      assertThat(troubleOf(plain)).contains("it may require TLS (set cadastre.tls.ca)");
      assertThat(troubleOf(stranger))
          .contains("it may not accept the certificate in cadastre.tls.certificate");
    }
  }

  /** Whichever master is asked: who does not lead passes it on in the caller's name. */
  @Test
  void overHttpTheCertificateCountsToo() throws Exception {
    try (MetadataClient admin = user("chief", "admins").build()) {
      admin.createDirectory("/http");
      admin.setAttributes("/http", AttributeChanges.NONE.mode(0777));
      TlsFiles carol = files("carol", maker.user("carol", List.of("staff"), YEAR), maker);
      TlsFiles nobody =
          new TlsFiles(
              Optional.empty(),
              Optional.empty(),
              write("http.ca", maker.authority().certificatePem()));
      String id = System.currentTimeMillis() + "-24-1";
      for (int i = 0; i < MasterCluster.SIZE; i++) {
        HttpResponse<String> made = mkdir(i, carol, id);
        assertThat(made.statusCode()).as(made.body()).isEqualTo(200);
        assertThat(made.body()).contains("\"repeated\":" + (i > 0));
        assertThat(mkdir(i, nobody, id).statusCode()).isEqualTo(401);
      }
      assertThat(admin.getStatus("/http/carol").value().getOwner()).isEqualTo("carol");
    }
  }

  @Test
  void theAuditLineOfAForwardedChangeNamesTheUserTheEngineAndTheClient() throws Exception {
    Shell shell = shell();
    shell.run("fs", "mkdir", "/reports").succeeds();
    shell.run("fs", "chown", "anna", "/reports").succeeds();
    AccessToken token = AccessToken.parse(created(shell, "--user", "presto")).orElseThrow();
    int follower = (cluster.leader() + 1) % MasterCluster.SIZE;
    HttpRequest mkdir =
        to(follower, "/v1/mkdir")
            .header("Authorization", "Bearer " + token.secretText())
            .header("Cadastre-User", "anna")
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString("{\"path\":\"/reports/q1\"}"))
            .build();
    HttpResponse<String> made =
        https(authority()).send(mkdir, HttpResponse.BodyHandlers.ofString());
    assertThat(made.statusCode()).as(made.body()).isEqualTo(200);

    String client =
        auditLine("path=/reports/q1 result=NOT_LEADER").replaceAll(".* from=(\\S+) .*", "$1");
    assertThat(auditLine("path=/reports/q1 result=OK"))
        .contains(
            " user=anna from=" + client + " ",
            " auth=token:" + token.id() + " by=presto via=127.0.0.1:",
            " index=");
  }

  private String auditLine(String words) {
    return await()
        .until(
            () -> audit.lines().stream().filter(line -> line.contains(words)).findFirst(),
            Optional::isPresent)
        .orElseThrow();
  }

  @Test
  void aChangedGroupFileAppliesAndABrokenOneRaisesAWarning() throws Exception {
    Shell shell = shell();
    write("groups", GROUPS + "auditors = typist\n");
    await()
        .untilAsserted(() ->
            assertThat(shell.run("security", "whoami").succeeds().out())
                .contains("user: typist", "groups: admins, auditors", "superuser: yes"));
    write("groups", "auditors: typist\n");
    await()
        .untilAsserted(() ->
            assertThat(shell.run("health").succeeds().out())
                .contains(
                    "line 1: expected GROUP = USER",
                    "cadastre.security.impersonators can act as superusers"));
    write("groups", GROUPS);
  }

  @Test
  void aServiceAccountCanOwnPathsAndUseItsGroups() throws Exception {
    String spark = "system:serviceaccount:etl:spark";
    Shell shell = shell();
    shell.run("fs", "mkdir", "/spark", "/etl").succeeds();
    shell.run("fs", "chown", spark + ":staff", "/spark").succeeds();
    shell.run("fs", "chown", "-R", ":system:serviceaccounts:etl", "/etl").succeeds();
    shell.run("fs", "chmod", "770", "/spark", "/etl").succeeds();
    shell.run("fs", "chown", "system:serviceaccount:spark", "/spark").refuses(2, "NAMESPACE:NAME");
    try (MetadataClient pod = user(spark).build()) {
      pod.createDirectory("/spark/job");
      pod.createDirectory("/etl/job");
      assertThat(pod.getStatus("/spark").value().getGroup()).isEqualTo("staff");
      refused(
          ErrorCode.INVALID_ARGUMENT,
          "may contain colons",
          () -> pod.setAttributes("/spark", AttributeChanges.NONE.owner("alice:staff")));
    }
  }

  @Test
  void plainHttpIsToldToUseHttps() throws Exception {
    URI plain = URI.create(to(0, "/").build().uri().toString().replace("https:", "http:"));
    HttpRequest request = HttpRequest.newBuilder(plain).header("Cookie", "a".repeat(8_000)).build();
    HttpResponse<String> response =
        HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
    assertThat(response.statusCode()).isEqualTo(400);
    assertThat(response.body()).contains("use https://");
  }

  private HttpRequest.Builder to(int master, String request) {
    int port = ClusterMembers.parse(cluster.place(master)).all().get(0).httpPort();
    return HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port + request));
  }

  private HttpRequest by(AccessToken token, int master, String request) {
    return to(master, request).header("Authorization", "Bearer " + token.secretText()).build();
  }

  private HttpResponse<String> mkdir(int master, TlsFiles files, String id) throws Exception {
    return https(files)
        .send(
            to(master, "/v1/mkdir")
                .header("Content-Type", "application/json")
                .header("Operation-Id", id)
                .timeout(Duration.ofSeconds(30))
                .POST(HttpRequest.BodyPublishers.ofString("{\"path\":\"/http/carol\"}"))
                .build(),
            HttpResponse.BodyHandlers.ofString());
  }

  private static String troubleOf(MetadataClient client) {
    try {
      client.getStatus("/");
      throw new AssertionError("was answered");
    } catch (MetadataException e) {
      return e.context().get("masters");
    }
  }

  /** A client of this one token, at any master and as it is there. */
  private MetadataClient holder(Path token) throws Exception {
    return client()
        .tls(authority())
        .token("file:" + token)
        .readFrom(ReadFrom.ANY)
        .readOptions(ReadOptions.DEFAULT.withReadLevel(ReadLevel.LOCAL))
        .build();
  }

  private TlsFiles authority() throws Exception {
    return new TlsFiles(
        Optional.empty(), Optional.empty(), write("any.ca", maker.authority().certificatePem()));
  }

  private String created(Shell shell, String... more) {
    List<String> words = new ArrayList<>(List.of("security", "token", "create"));
    words.addAll(List.of(more));
    return shell.run(words.toArray(String[]::new)).succeeds().out().strip();
  }

  /** Types commands as an administrator. */
  private Shell shell() throws Exception {
    TlsFiles own = files("typist", maker.user("typist", List.of("admins"), YEAR), maker);
    Path settings =
        write(
            "typist.properties",
            "cadastre.tls.ca=%s\ncadastre.tls.certificate=%s\ncadastre.tls.key=%s\n"
                .formatted(
                    own.authorities(), own.certificate().orElseThrow(), own.key().orElseThrow()));
    return new Shell(directory, String.join(",", cluster.addresses()), settings);
  }

  @Test
  void aRevokedTokenEndsOpenStreamsEverywhere() throws Exception {
    Shell shell = shell();
    String token = created(shell, "--user", "hive", "--groups", "admins, etl");
    String id = token.substring(4, 12);
    assertThat(shell.run("security", "token", "list").out())
        .containsPattern(id + " +hive +admins,etl .* typist")
        .doesNotContain(token);
    try (MetadataClient hive = holder(write("hive.token", token + "\n"))) {
      hive.createDirectory("/by-hive");
      List<MetadataClient> open = cluster.addresses().stream().map(hive::pinnedTo).toList();
      // A call that is pinned has no other master to ask while this one learns of the token.
      await()
          .ignoreException(MetadataException.class)
          .until(() -> open.stream().allMatch(master -> master.exists("/by-hive").value()));
      assertThat(hive.getStatus("/by-hive").value().getOwner()).isEqualTo("hive");
      shell.run("security", "token", "revoke", id).succeeds();
      for (MetadataClient master : open) {
        await()
            .pollInterval(Duration.ofMillis(10))
            .untilAsserted(() ->
                refused(
                    ErrorCode.UNAUTHENTICATED, "Token " + id, () -> master.getStatus("/by-hive")));
      }
    }
  }

  @Test
  void aTokenAuthenticatesForNodeDetailsAndQuorum() throws Exception {
    Said created = shell().run("security", "token", "create", "--user", "monitor").succeeds();
    assertThat(created.err()).doesNotContain("do not accept tokens");
    try (MetadataClient monitor = holder(write("monitor.token", created.out()))) {
      await()
          .ignoreException(MetadataException.class)
          .untilAsserted(() -> {
            assertThat(monitor.admin().quorum().getMembersList()).hasSize(MasterCluster.SIZE);
            assertThat(monitor.admin().nodeInfos())
                .allMatch(answer -> answer.info().filter(info -> info.getPid() > 0).isPresent());
          });
    }
  }

  /** Followers of a quiet cluster hear of a commit with the next heartbeat. */
  @Test
  void aNewTokenCountsImmediatelyOverHttp() throws Exception {
    HttpClient http = https(authority());
    try (MetadataClient admin = user("maker", "admins").build()) {
      for (int i = 0; i < 4 * MasterCluster.SIZE; i++) {
        AccessToken token = admin.createToken("early", List.of(), Duration.ZERO);
        HttpResponse<String> answer =
            http.send(
                by(token, i % MasterCluster.SIZE, "/v1/status?path=/"),
                HttpResponse.BodyHandlers.ofString());
        // 503 during an election.
        assertThat(answer.statusCode()).as(answer.body()).isIn(200, 503);
      }
    }
  }

  @Test
  void aRevokedTokenEndsAListingOverHttp() throws Exception {
    try (MetadataClient admin = user("lister", "admins").build()) {
      // 40 MB of lines: more than the buffers of a connection hold.
      String deep = ("/" + "d".repeat(249)).repeat(16);
      admin.createDirectory(deep, DirectoryOptions.DEFAULT.withParents(true));
      for (int from = 0; from < 10_000; from += 100) {
        IntStream.range(from, from + 100)
            .mapToObj(i -> admin.async().createDirectory(deep + "/" + i, DirectoryOptions.DEFAULT))
            .toList()
            .forEach(CompletableFuture::join);
      }
      AccessToken token = admin.createToken("reader", List.of("admins"), Duration.ZERO);
      HttpClient http = https(authority());
      HttpResponse<InputStream> listing =
          await()
              .until(
                  () ->
                      http.send(
                          by(token, 0, "/v1/list?path=" + deep),
                          HttpResponse.BodyHandlers.ofInputStream()),
                  answer -> answer.statusCode() == 200);

      admin.revokeToken(token.id());
      await()
          .until(() ->
              http.send(by(token, 0, "/v1/status?path=/"), HttpResponse.BodyHandlers.discarding())
                      .statusCode()
                  == 401);

      try (BufferedReader lines =
          new BufferedReader(new InputStreamReader(listing.body(), StandardCharsets.UTF_8))) {
        assertThat(lines.lines().reduce("", (before, last) -> last))
            .contains("Token " + token.id() + " was revoked");
      }
    }
  }

  @Test
  void callsGoOnWhenATokenIsReplaced() throws Exception {
    try (MetadataClient admin = user("issuer", "admins").build()) {
      AccessToken token = admin.createToken("job", List.of("admins"), Duration.ZERO);
      try (MetadataClient job = holder(write("job.token", token.secretText()))) {
        for (int i = 0; i < 3; i++) {
          AccessToken next = admin.createToken("job", List.of("admins"), Duration.ofDays(1));
          write("job.token", next.secretText());
          List<CompletableFuture<?>> calls = new ArrayList<>();
          for (int j = 0; j < 200; j++) {
            if (j == 100) {
              admin.revokeToken(token.id());
            }
            calls.add(job.async().createDirectory("/job-" + i + "-" + j, DirectoryOptions.DEFAULT));
          }
          calls.forEach(CompletableFuture::join);
          token = next;
        }
      }
    }
  }

  /**
   * Covers a token that is unknown, revoked, expired or malformed, or belongs to another user. The
   * error gives the reason and the token's id. The exit code is 3.
   */
  @Test
  @Tag("bad-input:token.refused")
  void aTokenThatDoesNotCountIsNamedAndNeverShown() throws Exception {
    Shell shell = shell();
    String secret = "x".repeat(43);
    tokenRefused("cad_00000000_" + secret, "Token 00000000 is unknown or was revoked");
    tokenRefused("hunter2", "The credential is not a Cadastre token (expected cad_...)");
    String brief = created(shell, "--user", "brief", "--ttl", "1ms");
    tokenRefused(brief, "Token " + brief.substring(4, 12) + " expired at");
    try (MetadataClient gone = holder(directory.resolve("gone.token"))) {
      refused(ErrorCode.UNAUTHENTICATED, "gone.token", () -> gone.getStatus("/"));
    }
    String other = created(shell, "--user", "other");
    try (MetadataClient liar =
        client()
            .tls(authority())
            .token("file:" + write("other.token", other))
            .user("root")
            .build()) {
      refused(
          ErrorCode.PERMISSION_DENIED,
          "The token belongs to 'other', who may not act as 'root'",
          () -> liar.getStatus("/"));
    }
  }

  private void tokenRefused(String token, String words) throws Exception {
    try (MetadataClient client = holder(write("bad.token", token))) {
      refused(ErrorCode.UNAUTHENTICATED, words, () -> client.createDirectory("/refused"));
      assertThatThrownBy(() -> client.getStatus("/"))
          .hasMessageNotContaining(token.substring(token.length() - 7));
    }
  }

  /**
   * Covers a literal token in {@code cadastre.token}, a token without a user or with a TTL of 0, or
   * an unknown token id. The error asks for {@code file:PATH} or {@code env:NAME}, a user, or a TTL
   * (2), or says "There is no such token" (1).
   */
  @Test
  @Tag("bad-input:token.options")
  void aTokenIsNeverTypedAndProvesSomebody() throws Exception {
    Shell shell = shell();
    String token = created(shell, "--user", "typed");
    Said typed = shell.run("-Dcadastre.token=" + token, "fs", "ls", "/");
    typed.refuses(2, "cadastre.token", "file:PATH or env:NAME, never the secret itself");
    assertThat(typed.err()).doesNotContain(token);
    shell.run("security", "token", "create").refuses(2, "Missing the token's user", "--user");
    shell
        .run("security", "token", "create", "--user", "a", "--ttl", "0")
        .refuses(2, "--ttl", "greater than 0");
    shell.run("security", "token", "revoke", "nosuchid").refuses(1, "no such token", "list");
  }

  /** What {@code cadastre security check} looks at. */
  @Test
  void everyPortShowsItsCertificate() throws Exception {
    TlsFiles own = files("look", maker.user("look", List.of(), YEAR), maker);
    CertificateMaker other = CertificateMaker.create("other", YEAR);
    TlsFiles wrong =
        new TlsFiles(
            Optional.empty(),
            Optional.empty(),
            write("other.ca", other.authority().certificatePem()));
    ClusterMember member = ClusterMembers.parse(cluster.place(0)).all().get(0);
    for (int port : List.of(member.raftPort(), member.rpcPort())) {
      ShownCertificate shown = ShownCertificate.ask("127.0.0.1", port, new ReloadingTls(own));
      assertThat(shown.trouble()).isEmpty();
      assertThat(shown.daysLeft()).isEqualTo(364);
      assertThat(ShownCertificate.ask("127.0.0.1", port, new ReloadingTls(wrong)).trouble())
          .isEqualTo("not signed by the CA in cadastre.tls.ca");
      assertThat(ShownCertificate.ask("localhost", port, new ReloadingTls(own)).trouble())
          .isEqualTo("not valid for the host localhost");
    }
  }

  /** Who reaches that port could write the log. */
  @Test
  void theRaftPortIsForMasters() throws Exception {
    TlsFiles user = files("root", maker.user("root", List.of("admins"), YEAR), maker);
    TlsFiles master = files("m1", maker.master("m1", List.of("127.0.0.1"), YEAR), maker);
    assertThat(firstByte(new ReloadingTls(master))).as("of HTTP/2").isNotNegative();
    assertThatThrownBy(() -> firstByte(new ReloadingTls(user))).isInstanceOf(IOException.class);
  }

  private int firstByte(ReloadingTls tls) throws Exception {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(
        new KeyManager[] {tls.keyManager()}, new TrustManager[] {tls.trustManager()}, null);
    int port = ClusterMembers.parse(cluster.place(0)).all().get(0).raftPort();
    try (SSLSocket socket =
        (SSLSocket) context.getSocketFactory().createSocket("127.0.0.1", port)) {
      SSLParameters parameters = socket.getSSLParameters();
      parameters.setApplicationProtocols(new String[] {"h2"});
      socket.setSSLParameters(parameters);
      return socket.getInputStream().read();
    }
  }

  @Test
  void mastersFollowEachOtherAndGoOnWithoutTheLeader() throws Exception {
    try (MetadataClient admin = user("boss", "admins").build()) {
      admin.createDirectory("/before");
      long term = cluster.term();
      int leader = cluster.leader();
      cluster.kill(leader);
      admin.createDirectory("/after");
      assertThat(cluster.term()).isGreaterThan(term);
      cluster.startAll();
      await().until(() -> admin.admin().checkState().getVerdict().equals("EQUAL"));
    }
  }
}
