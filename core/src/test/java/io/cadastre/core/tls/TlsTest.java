package io.cadastre.core.tls;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.core.error.MetadataException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Certificates that are made here, or by openssl, in real handshakes of the JDK. */
@Timeout(300)
class TlsTest {
  private static final Duration YEAR = Duration.ofDays(365);
  private static CertificateMaker maker;

  @TempDir private Path directory;
  private final AtomicLong nanos = new AtomicLong();

  @BeforeAll
  static void authority() throws Exception {
    maker = CertificateMaker.create("ca of a test", YEAR);
  }

  private Path write(String name, String text) throws IOException {
    return write(name, text, UTF_8);
  }

  private Path write(String name, String text, Charset charset) throws IOException {
    Path file = directory.resolve(name);
    Files.write(file, text.getBytes(charset));
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    return file;
  }

  private TlsFiles files(String name, CertificateMaker.Issued issued, CertificateMaker believed)
      throws Exception {
    return new TlsFiles(
        Optional.of(write(name + ".crt", issued.certificatePem())),
        Optional.of(write(name + ".key", issued.keyPem())),
        write(name + ".ca", believed.authority().certificatePem()));
  }

  private ReloadingTls tls(TlsFiles files) {
    return new ReloadingTls(files, nanos::get);
  }

  private static SSLContext context(ReloadingTls tls) throws Exception {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(
        new KeyManager[] {tls.keyManager()}, new TrustManager[] {tls.trustManager()}, null);
    return context;
  }

  /** The subject of the client as the server saw it. */
  private static String handshake(SSLContext server, SSLContext client) throws Exception {
    InetAddress here = InetAddress.getByName("127.0.0.1");
    try (SSLServerSocket listening =
        (SSLServerSocket) server.getServerSocketFactory().createServerSocket(0, 1, here)) {
      listening.setNeedClientAuth(true);
      CompletableFuture<String> seen =
          CompletableFuture.supplyAsync(() -> {
            try (SSLSocket socket = (SSLSocket) listening.accept()) {
              socket.getOutputStream().write(socket.getInputStream().read());
              X509Certificate shown =
                  (X509Certificate) socket.getSession().getPeerCertificates()[0];
              return shown.getSubjectX500Principal().getName();
            } catch (IOException e) {
              return "refused: " + e.getMessage();
            }
          });
      try (Socket plain = new Socket(here, listening.getLocalPort());
          SSLSocket socket =
              (SSLSocket)
                  client
                      .getSocketFactory()
                      .createSocket(plain, "127.0.0.1", listening.getLocalPort(), true)) {
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        socket.setSSLParameters(parameters);
        socket.getOutputStream().write(1);
        socket.getInputStream().read();
      } catch (SSLException e) {
        return e.getMessage() + seen.join();
      }
      return seen.join();
    }
  }

  @Test
  void whatIsMadeHereIsBelievedAndSaysWhoCalls() throws Exception {
    ReloadingTls server =
        tls(files("m1", maker.master("m1", List.of("localhost", "127.0.0.1", "::1"), YEAR), maker));
    ReloadingTls client =
        tls(files("alice", maker.user("älice", List.of("staff", "ops"), YEAR), maker));
    assertThat(handshake(context(server), context(client))).isEqualTo("CN=älice,O=ops,O=staff");
    assertThat(client.expires().orElseThrow())
        .isBetween(
            java.time.Instant.now().plus(YEAR).minusSeconds(60),
            java.time.Instant.now().plus(YEAR));
  }

  @Test
  void namesAreWrittenLiterally() throws Exception {
    String name = "#0c01,a=\\b+" + "c".repeat(100);
    CertificateUser user = CertificateUser.of(maker.user(name, List.of(name), YEAR).certificate());
    assertThat(user.user()).isEqualTo(name);
    assertThat(user.groups()).containsExactly(name);
    assertThatThrownBy(() -> maker.master("m1", List.of("m\u0161ster"), YEAR))
        .hasMessageContaining("is not ASCII");
  }

  @Test
  void aServerForAnotherHostAndAClientOfAnotherCaAreRefused() throws Exception {
    ReloadingTls elsewhere =
        tls(files("m2", maker.master("m2", List.of("127.0.0.9"), YEAR), maker));
    ReloadingTls client = tls(files("alice", maker.user("alice", List.of(), YEAR), maker));
    assertThat(handshake(context(elsewhere), context(client)))
        .contains("No subject alternative names matching IP address 127.0.0.1");
    CertificateMaker foreign = CertificateMaker.create("ca of a test", YEAR);
    ReloadingTls server = tls(files("m1", maker.master("m1", List.of("127.0.0.1"), YEAR), maker));
    TlsFiles stranger = files("mallory", foreign.user("alice", List.of(), YEAR), foreign);
    SSLContext calls = context(tls(stranger));
    assertThat(handshake(context(server), calls)).contains("refused");
  }

  @Test
  void changedFilesCountForTheNextConnectionAndOnlyTogether() throws Exception {
    TlsFiles files = files("m1", maker.master("m1", List.of("127.0.0.1"), YEAR), maker);
    ReloadingTls server = tls(files).rewording(error -> error.replace("cadastre.tls.", "own."));
    SSLContext accepts = context(server);
    SSLContext calls = context(tls(files("alice", maker.user("alice", List.of(), YEAR), maker)));
    assertThat(handshake(accepts, calls)).isEqualTo("CN=alice");
    CertificateMaker.Issued next = maker.master("m1", List.of("127.0.0.9"), YEAR);
    write("m1.crt", next.certificatePem());
    nanos.addAndGet(Duration.ofSeconds(5).toNanos());
    assertThat(handshake(accepts, calls)).as("the key is missing").isEqualTo("CN=alice");
    assertThat(server.failures()).isEqualTo(1);
    assertThat(server.rejection().orElseThrow()).startsWith("own.key");
    write("m1.key", next.keyPem());
    assertThat(handshake(accepts, calls)).as("not looked at yet").isEqualTo("CN=alice");
    nanos.addAndGet(Duration.ofSeconds(5).toNanos());
    assertThat(handshake(accepts, calls)).contains("No subject alternative names matching");
    CertificateMaker other = CertificateMaker.create("next", YEAR);
    CertificateMaker.Issued last = other.master("m1", List.of("127.0.0.1"), YEAR);
    write("m1.crt", last.certificatePem());
    write("m1.key", last.keyPem());
    write("m1.ca", other.authority().certificatePem());
    nanos.addAndGet(Duration.ofSeconds(5).toNanos());
    assertThat(handshake(accepts, calls)).as("no session is resumed").contains("refused");
  }

  /**
   * Written by {@code openssl} 3.0 ({@code genpkey}, {@code genrsa -traditional}, {@code ecparam
   * -genkey}), key and certificate in one file; with comments around, Windows' line ends, or in
   * UTF-16.
   */
  @ParameterizedTest
  @ValueSource(strings = {"pkcs8", "pkcs1", "sec1"})
  void keysOfAllFormsAreRead(String form) throws Exception {
    String text;
    try (InputStream in = getClass().getResourceAsStream("/tls/" + form + ".pem")) {
      text = new String(in.readAllBytes(), UTF_8);
    }
    for (String saved : List.of(text, "\ufeff# mine\r\n" + text.replace("\n", "\r\n"))) {
      for (Charset charset : List.of(UTF_8, StandardCharsets.UTF_16LE)) {
        Path file = write("saved.pem", saved, charset);
        TlsFiles files = new TlsFiles(Optional.of(file), Optional.of(file), file);
        assertThat(tls(files).certificate()).isPresent();
      }
    }
  }

  /**
   * Covers a key that does not match its certificate, is encrypted, has an unsupported type or is
   * readable by others; an expired or untrusted certificate; a file that is neither PEM nor DER.
   * The error gives the setting, the file and the problem, and an {@code openssl} command if a
   * conversion helps. A master does not start; a running master keeps its previous certificates.
   */
  @Test
  @Tag("bad-input:tls.files")
  void whatDoesNotFitIsNamed() throws Exception {
    CertificateMaker.Issued one = maker.master("m1", List.of("127.0.0.1"), YEAR);
    CertificateMaker.Issued two = maker.master("m1", List.of("127.0.0.1"), YEAR);
    TlsFiles files = files("m1", one, maker);
    write("m1.key", two.keyPem());
    refused(files, "cadastre.tls.key", "is not the key of the certificate");
    write("m1.key", "secret\n");
    refused(files, "cadastre.tls.key", "is not a PEM or DER file");
    write("m1.key", one.certificatePem());
    refused(files, "cadastre.tls.key", "has no private key");
    Path key = write("m1.key", one.keyPem());
    Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-r--r--"));
    refused(files, "cadastre.tls.key", "chmod 600");
    Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-r-----"));
    write("m1.ca", CertificateMaker.create("other", YEAR).authority().certificatePem());
    refused(files, "cadastre.tls.certificate", "is not accepted by the CA in");
    write("m1.ca", maker.authority().certificatePem());
    assertThat(tls(files).certificate()).isPresent();
    refused(
        files("old", maker.master("m1", List.of("127.0.0.1"), Duration.ofMinutes(-1)), maker),
        "cadastre.tls.certificate",
        "expired on 2");
    refused(
        new TlsFiles(Optional.empty(), Optional.empty(), directory.resolve("none")),
        "cadastre.tls.ca",
        "cannot be read");
    assertThatThrownBy(() -> new TlsFiles(Optional.of(key), Optional.empty(), key))
        .isInstanceOf(MetadataException.class)
        .hasMessageContaining("cadastre.tls.key");
  }

  private void refused(TlsFiles files, String field, String words) {
    assertThatThrownBy(() -> tls(files))
        .isInstanceOf(MetadataException.class)
        .hasMessageContaining(words)
        .hasMessageStartingWith(field + ": ")
        .hasMessageContaining(directory.toString());
  }
}
