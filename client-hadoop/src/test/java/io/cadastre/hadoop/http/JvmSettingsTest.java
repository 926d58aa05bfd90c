package io.cadastre.hadoop.http;

import static io.cadastre.hadoop.http.SocketServer.HANG_UP;
import static io.cadastre.hadoop.http.SocketServer.STATUS;
import static io.cadastre.hadoop.http.SocketServer.chunked;
import static io.cadastre.hadoop.http.SocketServer.configuration;
import static io.cadastre.hadoop.http.SocketServer.error;
import static io.cadastre.hadoop.http.SocketServer.fileSystem;
import static io.cadastre.hadoop.http.SocketServer.listing;
import static io.cadastre.hadoop.http.SocketServer.response;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.core.testing.Needs;
import io.cadastre.core.testing.Tool;
import io.cadastre.hadoop.config.Settings;
import io.cadastre.hadoop.config.Trust;
import io.cadastre.hadoop.http.SocketServer.Handler;
import io.cadastre.hadoop.http.SocketServer.Received;
import java.io.IOException;
import java.net.Authenticator;
import java.net.CookieHandler;
import java.net.CookieManager;
import java.net.InetSocketAddress;
import java.net.PasswordAuthentication;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import javax.net.ssl.HostnameVerifier;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The client honors what a program has set for all HTTP requests of its JVM. */
@Timeout(300)
@Needs(Tool.JAVA_17)
class JvmSettingsTest {
  private static final Path TABLE = new Path("/t");
  private static final String CHALLENGE = " realm=\"corp\", nonce=\"1\", algorithm=SHA-256";

  private final ProxySelector selector = ProxySelector.getDefault();
  private final HostnameVerifier verifier = HttpsURLConnection.getDefaultHostnameVerifier();
  private final SSLSocketFactory sockets = HttpsURLConnection.getDefaultSSLSocketFactory();

  @TempDir java.nio.file.Path directory;

  @AfterEach
  void restore() {
    ProxySelector.setDefault(selector);
    HttpsURLConnection.setDefaultHostnameVerifier(verifier);
    HttpsURLConnection.setDefaultSSLSocketFactory(sockets);
    Authenticator.setDefault(null);
    CookieHandler.setDefault(null);
    System.clearProperty("https.protocols");
  }

  private static String respond(Received request) throws IOException {
    if (request.target().contains("absent")) {
      return error(404, "NOT_FOUND", "never");
    }
    return request.target().contains("/v1/list") ? chunked(listing(0, 3)) : response(200, STATUS);
  }

  private static void assertWorks(FileSystem files) throws IOException {
    assertThat(files.mkdirs(TABLE)).isTrue();
    assertThat(files.exists(new Path("/absent"))).isFalse();
    assertThat(files.listStatus(TABLE)).hasSize(3);
  }

  private static SocketServer proxyThatRequires(String scheme, Handler handler) throws IOException {
    return new SocketServer(request ->
        request.headers().getOrDefault("Proxy-Authorization", "").startsWith(scheme)
            ? handler.respond(request)
            : response(407, "", "Proxy-Authenticate: " + scheme + CHALLENGE));
  }

  private static void useProxies(int... ports) {
    ProxySelector.setDefault(
        new ProxySelector() {
          @Override
          public List<Proxy> select(URI uri) {
            return uri.getScheme().equals("socket")
                ? List.of(Proxy.NO_PROXY)
                : Arrays.stream(ports)
                    .mapToObj(port -> new InetSocketAddress("127.0.0.1", port))
                    .map(address -> new Proxy(Proxy.Type.HTTP, address))
                    .toList();
          }

          @Override
          public void connectFailed(URI uri, SocketAddress proxy, IOException failure) {}
        });
  }

  private static void usePassword() {
    Authenticator.setDefault(
        new Authenticator() {
          @Override
          protected PasswordAuthentication getPasswordAuthentication() {
            return new PasswordAuthentication("etl", "secret".toCharArray());
          }
        });
  }

  private Configuration withToken(Configuration configuration) throws IOException {
    configuration.set(Settings.TOKEN, "file:" + Files.writeString(directory.resolve("t"), "t0ken"));
    return configuration;
  }

  private static Configuration withTls(String address) {
    Configuration configuration = configuration(address);
    configuration.set(Settings.TLS_CA, SocketServer.CA);
    // A handshake can take seconds on a busy machine.
    configuration.set(Settings.TIMEOUT, "30s");
    return configuration;
  }

  @ParameterizedTest
  @ValueSource(strings = {"Basic", "Digest"})
  void theAuthenticatorAnswersAProxy(String scheme) throws IOException {
    try (SocketServer master = new SocketServer(request -> HANG_UP);
        SocketServer proxy = proxyThatRequires(scheme, JvmSettingsTest::respond)) {
      useProxies(proxy.port());
      usePassword();

      assertWorks(master.fileSystem());
    }
  }

  @Test
  void bothTransportsSendThePathOfAMastersUrl() throws IOException {
    try (SocketServer proxy = new SocketServer(JvmSettingsTest::respond);
        FileSystem files =
            SocketServer.fileSystem(SocketServer.configuration(proxy.address() + "/staging/"))) {
      assertWorks(files);
      CookieHandler.setDefault(new CookieManager());
      assertWorks(files);

      assertThat(proxy.requests).allMatch(request -> request.target().startsWith("/staging/v1/"));
    }
  }

  @Test
  void missingProxyCredentialsAreReportedWithTheRemedy() throws IOException {
    try (SocketServer master = new SocketServer(request -> HANG_UP);
        SocketServer proxy = proxyThatRequires("Basic", JvmSettingsTest::respond)) {
      useProxies(proxy.port());

      assertThatThrownBy(() -> master.fileSystem().exists(TABLE))
          .hasMessageContainingAll("407", "java.net.Authenticator", "http.nonProxyHosts");
    }
  }

  @Test
  void theAuthenticatorAnswersAReverseProxy() throws IOException {
    try (SocketServer proxy =
        new SocketServer(request ->
            "Basic ZXRsOnNlY3JldA==".equals(request.headers().get("Authorization"))
                ? respond(request)
                : response(401, "", "WWW-Authenticate: Basic" + CHALLENGE))) {
      usePassword();

      assertWorks(proxy.fileSystem());
    }
  }

  @Test
  void aTunnelKeepsTheCredentialsOfProxyAndMasterApart() throws Exception {
    try (SocketServer master = SocketServer.withTls(JvmSettingsTest::respond);
        SocketServer proxy = proxyThatRequires("Digest", request -> "HTTP/1.1 200 OK\r\n\r\n")) {
      useProxies(proxy.port());
      usePassword();

      assertWorks(fileSystem(withToken(withTls(master.address()))));

      assertThat(proxy.requests.toString()).contains("CONNECT").doesNotContain("t0ken");
      assertThat(master.requests.toString()).contains("t0ken").doesNotContain("Digest");
    }
  }

  @Test
  void anUnencryptedTokenBypassesTheProxy() throws IOException {
    try (SocketServer master = new SocketServer(JvmSettingsTest::respond);
        SocketServer proxy = new SocketServer(JvmSettingsTest::respond)) {
      useProxies(proxy.port());

      assertWorks(fileSystem(withToken(configuration(master.address()))));

      assertThat(proxy.requests).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRedirectIsNotFollowed(boolean customized) throws IOException {
    CookieHandler.setDefault(customized ? new CookieManager() : null);
    try (SocketServer other = new SocketServer(JvmSettingsTest::respond);
        SocketServer master =
            new SocketServer(request -> response(307, "", "Location: http://" + other.address()))) {
      FileSystem files = fileSystem(withToken(configuration(master.address())));

      assertThatThrownBy(() -> files.exists(TABLE)).hasMessageContainingAll("307", "redirects");
      assertThat(other.connections).isEmpty();
    }
  }

  @Test
  void aProxyThatIsDownSendsNothingAndTheNextOneTakesOver() throws IOException {
    try (SocketServer master = new SocketServer(request -> HANG_UP);
        SocketServer proxy = new SocketServer(JvmSettingsTest::respond);
        Socket down = new Socket()) {
      down.bind(new InetSocketAddress("127.0.0.1", 0));
      useProxies(down.getLocalPort());
      assertThatThrownBy(() -> master.fileSystem().mkdirs(TABLE))
          .hasMessageStartingWith("No master answers");

      useProxies(down.getLocalPort(), proxy.port());
      assertWorks(master.fileSystem());
    }
  }

  @Test
  void aFrozenMasterBehindAProxyIsAbandoned() throws IOException {
    try (SocketServer master = new SocketServer(request -> HANG_UP);
        SocketServer proxy = new SocketServer(request -> "")) {
      useProxies(proxy.port());
      Endpoint endpoint = Endpoint.of("http://" + master.address(), null);
      Request change = new Request("/v1/mkdir", Map.of(), new byte[1]);

      assertThatThrownBy(() -> endpoint.send(change, 400_000, 10, proxy.requests::isEmpty))
          .hasMessageContaining("fails a health check");
      assertThat(change.wasWritten()).isTrue();
    }
  }

  @Test
  void theHostNameVerifierDecidesOnlyAboutOtherNames() throws Exception {
    try (SocketServer master = SocketServer.withTls(JvmSettingsTest::respond)) {
      Configuration otherName = withTls("localhost:" + master.port());
      otherName.set(Settings.TIMEOUT, "1ms");
      HttpsURLConnection.setDefaultHostnameVerifier((host, session) -> false);
      assertThatThrownBy(() -> fileSystem(otherName).exists(TABLE)).isInstanceOf(IOException.class);
      assertThat(master.requests).isEmpty();
      assertWorks(fileSystem(withTls(master.address())));

      HttpsURLConnection.setDefaultHostnameVerifier((host, session) -> host.equals("localhost"));
      assertWorks(fileSystem(withTls("localhost:" + master.port())));
    }
  }

  @Test
  void tlsToAHostWithAnUnderscoreNeedsAVerifier() throws IOException {
    Configuration configuration = withTls("stack_master:1");
    assertThatThrownBy(() -> Settings.masters(configuration)).hasMessageContaining("underscore");

    HttpsURLConnection.setDefaultHostnameVerifier((host, session) -> false);
    assertThat(Settings.masters(configuration)).containsExactly("https://stack_master:1");
  }

  @Test
  void aNewDefaultSocketFactoryAppliesToAnOpenFileSystem() throws Exception {
    try (SocketServer master = SocketServer.withTls(JvmSettingsTest::respond)) {
      Configuration configuration = withTls("https://" + master.address());
      configuration.unset(Settings.TLS_CA);
      FileSystem files = fileSystem(configuration);

      HttpsURLConnection.setDefaultSSLSocketFactory(Trust.in(SocketServer.CA));

      assertWorks(files);
    }
  }

  @Test
  void theTlsVersionsOfTheJvmApply() throws Exception {
    System.setProperty("https.protocols", "TLSv1.2");
    try (SocketServer master = SocketServer.withTls(JvmSettingsTest::respond)) {
      assertWorks(fileSystem(withTls(master.address())));

      assertThat(master.connections)
          .extracting(connection -> ((SSLSocket) connection).getSession().getProtocol())
          .contains("TLSv1.2");
    }
  }

  @Test
  void theCookieOfALoadBalancerIsReturned() throws IOException {
    CookieHandler.setDefault(new CookieManager());
    try (SocketServer master =
        new SocketServer(request -> response(200, STATUS, "Set-Cookie: route=a"))) {
      master.fileSystem().mkdirs(TABLE);
      master.fileSystem().mkdirs(TABLE);

      assertThat(master.requests.get(1).headers()).containsEntry("Cookie", "route=a");
    }
  }

  @Test
  void requestsHaveTheUserAgentOfTheJvm() throws IOException {
    try (SocketServer master = new SocketServer(JvmSettingsTest::respond)) {
      master.fileSystem().mkdirs(TABLE);

      assertThat(master.requests.get(0).headers().get("User-Agent")).startsWith("Java/");
    }
  }
}
