package io.cadastre.server.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.MetadataClient;
import io.cadastre.core.api.AddressTrouble;
import io.cadastre.core.api.StatusMapper;
import io.cadastre.core.api.proto.AdminServiceGrpc;
import io.cadastre.core.api.proto.NodeInfoRequest;
import io.cadastre.core.config.ClusterMembers;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.testing.Waits;
import io.cadastre.core.tls.CertificateUser;
import io.cadastre.core.tls.ReloadingTls;
import io.cadastre.core.tls.ShownCertificate;
import io.cadastre.core.tls.TlsFiles;
import io.cadastre.server.badinput.Shell;
import io.cadastre.server.testing.TestMaster;
import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.InsecureServerCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.ServerCredentials;
import io.grpc.TlsChannelCredentials;
import io.grpc.TlsServerCredentials;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each form of key and certificate that openssl writes works on every port, or is refused. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OpensslFormsTest {
  private OpensslFiles files;
  private TlsFiles masterFiles;
  private TestMaster master;

  @BeforeAll
  void start(@TempDir Path directory) throws Exception {
    files = new OpensslFiles(directory);
    masterFiles = files.tls("P-256.crt", "P-256.key", "ca.crt");
    master = files.master(masterFiles).start();
  }

  @AfterAll
  void stop() {
    master.close();
  }

  private static MetadataClient client(String address, TlsFiles tls) {
    return MetadataClient.builder().masters(address).tls(tls).callTimeout(Waits.TIMEOUT).build();
  }

  private static HttpResponse<String> get(TestMaster target, TlsFiles tls, String path)
      throws Exception {
    URI uri = URI.create("https://" + target.httpAddress().getAuthority() + path);
    return OpensslFiles.https(tls)
        .send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
  }

  private static void assertEveryPortAccepts(TestMaster target, TlsFiles tls) throws Exception {
    try (MetadataClient client = client(target.address(), tls)) {
      assertThat(client.exists("/").value()).isTrue();
    }
    assertThat(get(target, tls, "/v1/report").statusCode()).isEqualTo(200);
    int raftPort = ClusterMembers.parse(target.place()).all().get(0).raftPort();
    await()
        .ignoreExceptionsInstanceOf(IOException.class)
        .until(() -> ShownCertificate.isLetIn("127.0.0.1", raftPort, new ReloadingTls(tls)));
  }

  @ParameterizedTest
  @CsvSource({
    "rsa-4096.crt, rsa-4096.key, ca.crt",
    "P-384.crt, P-384.key, ca.crt",
    "by-rsa.crt, P-256.key, ca-rsa.crt",
    "by-rsa-pss.crt, P-256.key, ca-rsa-pss.crt",
    "by-P-521.crt ca-P-521.crt, P-256.key, ca-P-521.crt",
  })
  void supportedAlgorithmsWorkForMasterAndClient(String certificate, String key, String ca)
      throws Exception {
    TlsFiles tls = files.tls(certificate, key, ca);
    try (TestMaster own = files.master(tls).start()) {
      assertEveryPortAccepts(own, tls);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "rsa.crt, rsa.key, ca.crt",
    "rsa.crt, rsa.pkcs1.key, ca.crt",
    "rsa.crt, rsa.pkcs1.der, ca.crt",
    "P-256.text.crt, P-256.sec1.key, ca.crt",
    "rsa.crt, rsa.text.key, ca.crt",
    "P-256.crt, P-256.parameters.key, ca.crt",
    "P-256.crt, P-256.no-public.key, ca.crt",
    "P-256.crt, P-256.compressed.key, ca.crt",
    "P-256.crt.der, P-256.sec1.der, ca.der",
    "P-256.p7b.der, P-256.pkcs8.der, ca.crt",
    "P-256.p7b, P-256.key, ca.crt",
    "P-256.trusted.crt, P-256.key, ca-rsa.crt ca.trusted.crt",
    "P-256.bags.pem, P-256.bags.pem, P-256.bags.pem",
    "P-256.key chained.crt lower.crt upper.crt, P-256.key chained.crt, ca.crt",
    "upper.crt lower.crt chained.crt, P-256.key, ca.crt",
    "chained.crt ca.crt upper.crt ca-rsa.crt lower.crt lower.crt, P-256.key, ca.crt",
  })
  void encodingsAndChainOrdersWorkOnEveryPort(String certificate, String key, String ca)
      throws Exception {
    assertEveryPortAccepts(master, files.tls(certificate, key, ca));
  }

  @Test
  void windowsLineEndsWork() throws Exception {
    Path file = files.copy("P-256.bags.pem");
    Files.writeString(file, Files.readString(file).replace("\n", "\r\n"));
    assertEveryPortAccepts(master, new TlsFiles(Optional.of(file), Optional.of(file), file));
  }

  @ParameterizedTest
  @CsvSource({
    "ed25519.crt, ed25519.key, key, type Ed25519, openssl genpkey",
    "ed448.crt, ed448.key, key, type Ed448, openssl genpkey",
    "P-521.crt, P-521.key, key, type EC P-521, openssl genpkey",
    "P-224.crt, P-224.key, key, type EC P-224, openssl genpkey",
    "secp256k1.crt, secp256k1.key, key, type EC secp256k1, openssl genpkey",
    "brainpoolP256r1.crt, brainpoolP256r1.key, key, type EC brainpoolP256r1, openssl genpkey",
    "rsa-pss.crt, rsa-pss.key, key, type RSA-PSS, openssl genpkey",
    "rsa-pss.crt, rsa-pss.pkcs1.key, key, type RSA-PSS, openssl genpkey",
    "dsa.crt, dsa.key, key, type DSA, openssl genpkey",
    "dsa.crt, dsa.traditional.key, key, type DSA, openssl genpkey",
    "P-256.crt, P-256.explicit.key, key, explicit parameters, -param_enc named_curve",
    "P-256.crt, explicit.key, key, explicit parameters, -param_enc named_curve",
    "explicit.crt, explicit.key, certificate, explicit parameters, -param_enc named_curve",
    "compressed.crt, P-256.key, certificate, compressed point, -conv_form uncompressed",
    "rsa.crt, rsa.pkcs1-encrypted.key, key, is encrypted, openssl pkey -in",
    "P-256.crt, P-256.sec1-encrypted.key, key, is encrypted, openssl pkey -in",
    "P-256.crt, P-256.pkcs8-encrypted.key, key, is encrypted, openssl pkey -in",
    "P-256.crt, P-256.pkcs8-encrypted.der, key, is encrypted, openssl pkey -in",
    "P-256.p12, P-256.key, certificate, is a PKCS#12 file, -nokeys",
    "P-256.crt, P-256.p12, key, is a PKCS#12 file, -nocerts -nodes",
    "P-256.csr, P-256.key, certificate, has no certificate, CERTIFICATE REQUEST",
    "P-256.crt, P-256.pub, key, has no private key, PUBLIC KEY",
    "by-ed25519.crt, P-256.key, certificate, signed with Ed25519, RSA or EC",
    "by-ed448.crt, P-256.key, certificate, signed with Ed448, RSA or EC",
    "expired.crt, P-256.key, certificate, 'expired on 2021-01-01', security renew",
    "future.crt, P-256.key, certificate, not valid before 2110-01-01, clocks",
  })
  void otherFormsAreRefusedWithCauseAndRemedy(
      String certificate, String key, String setting, String cause, String remedy)
      throws Exception {
    TlsFiles tls = files.tls(certificate, key, "ca.crt ca-ed25519.crt ca-ed448.crt");
    assertThatThrownBy(() -> client(master.address(), tls).close())
        .isInstanceOf(MetadataException.class)
        .hasMessageStartingWith("cadastre.tls." + setting + ": " + files.directory())
        .hasMessageContainingAll(cause, remedy);
  }

  @ParameterizedTest
  @CsvSource({
    "ed25519.crt, ed25519.key, type Ed25519",
    "client-only.crt, P-256.key, 'extendedKeyUsage = serverAuth,clientAuth'"
  })
  void aMasterThatNoClientCouldReachDoesNotStart(String certificate, String key, String cause)
      throws Exception {
    try (TestMaster own = files.master(files.tls(certificate, key, "ca.crt"))) {
      assertThatThrownBy(own::start).hasMessageContaining(cause);
    }
  }

  @Test
  void aRenewalWithAnUnsupportedKeyKeepsTheOldFilesAndWarns() throws Exception {
    TlsFiles user = files.tls("rsa.crt", "rsa.key", "ca.crt");
    Files.write(masterFiles.certificate().orElseThrow(), OpensslFiles.bytes("P-521.crt"));
    Files.write(masterFiles.key().orElseThrow(), OpensslFiles.bytes("P-521.key"));
    await()
        .untilAsserted(() ->
            assertThat(get(master, user, "/health").body())
                .contains("still uses its previous certificate", "type EC P-521"));
    assertEveryPortAccepts(master, user);
  }

  @Test
  void everyValueOfAMultiValuedSubjectCounts() throws Exception {
    ReloadingTls tls = new ReloadingTls(files.tls("multi-valued.crt", "P-256.key", "ca.crt"));
    CertificateUser user = CertificateUser.of(tls.certificate().orElseThrow());
    assertThat(user.user()).isEqualTo("ann");
    assertThat(user.groups()).containsExactlyInAnyOrder("dev", "supergroup", "ops");
  }

  /** Stands for a master whose certificate became invalid after it had started. */
  @ParameterizedTest
  @CsvSource({
    "expired.crt, a certificate that has expired, 'expired on 2021-01-01'",
    "future.crt, a certificate that is not valid yet, not valid before 2110-01-01"
  })
  void invalidDatesAreNotReportedAsAWrongCa(String certificate, String toClient, String toCheck)
      throws Exception {
    Server server =
        listen(
            TlsServerCredentials.create(
                files.copy(certificate).toFile(), files.copy("P-256.key").toFile()));
    try {
      assertThat(shell(server.getPort()).run("--timeout", "3m", "fs", "ls", "/").err())
          .contains(toClient)
          .doesNotContain("not signed by the CA");
      assertThat(shell(server.getPort()).run("security", "check").out())
          .contains(toCheck)
          .doesNotContain("not signed by the CA");
    } finally {
      server.shutdownNow();
    }
  }

  /** Stands for a client whose certificate expired after it had started. */
  @Test
  void aClientLearnsThatItsOwnCertificateHasExpired() throws Exception {
    ChannelCredentials expired =
        TlsChannelCredentials.newBuilder()
            .trustManager(files.copy("ca.crt").toFile())
            .keyManager(files.copy("expired.crt").toFile(), files.copy("P-256.key").toFile())
            .build();
    // The connection may be closed before the client has read the alert.
    await()
        .untilAsserted(() -> assertThat(troubleOf(expired)).contains(AddressTrouble.OWN_EXPIRED));
  }

  private Optional<AddressTrouble> troubleOf(ChannelCredentials credentials) {
    ManagedChannel channel = Grpc.newChannelBuilder(master.address(), credentials).build();
    try {
      Throwable failure =
          catchThrowable(() ->
              AdminServiceGrpc.newBlockingStub(channel)
                  .getNodeInfo(NodeInfoRequest.getDefaultInstance()));
      return AddressTrouble.of(StatusMapper.fromStatus(failure), true);
    } finally {
      channel.shutdownNow();
    }
  }

  @Test
  void aClosedPortIsNotReportedAsLackingTls() throws Exception {
    Server server = listen(InsecureServerCredentials.create());
    Shell shell = shell(server.getPort());
    try {
      assertThat(shell.run("security", "check").out()).contains("no TLS here");
    } finally {
      server.shutdownNow().awaitTermination();
    }
    assertThat(shell.run("security", "check").out())
        .contains("unreachable: Connection refused")
        .doesNotContain("no TLS here");
  }

  private static Server listen(ServerCredentials credentials) throws IOException {
    return NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0), credentials)
        .build()
        .start();
  }

  private Shell shell(int port) throws IOException {
    Path settings = files.directory().resolve("client.properties");
    Files.write(settings, ("cadastre.tls.ca=" + files.copy("ca.crt")).getBytes(UTF_8));
    return new Shell(files.directory(), "127.0.0.1:" + port, settings);
  }
}
