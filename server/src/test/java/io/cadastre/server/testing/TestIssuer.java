package io.cadastre.server.testing;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSSigner;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/** An OpenID Connect issuer on this machine, which can also hang, or be away. Thread-safe. */
public final class TestIssuer implements AutoCloseable {
  static {
  }

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Semaphore open = new Semaphore(1);
  private final SSLContext tls;
  private final int port;
  private final ECKey key = key("first");
  private volatile String published = page(key);
  private HttpServer server;

  /** One that answers. */
  public TestIssuer() throws IOException, JOSEException {
    this(null);
  }

  /** One that answers by TLS. */
  public TestIssuer(SSLContext tls) throws IOException, JOSEException {
    this.tls = tls;
    server = create(0);
    port = server.getAddress().getPort();
    serve();
  }

  private HttpServer create(int at) throws IOException {
    InetSocketAddress address = new InetSocketAddress("127.0.0.1", at);
    if (tls == null) {
      return HttpServer.create(address, 0);
    }
    HttpsServer encrypted = HttpsServer.create(address, 0);
    encrypted.setHttpsConfigurator(new HttpsConfigurator(tls));
    return encrypted;
  }

  private void serve() {
    server.setExecutor(threads);
    answer(
        "/realm/.well-known/openid-configuration",
        () -> "{\"issuer\":\"" + url() + "\",\"jwks_uri\":\"" + url() + "/keys\"}");
    answer("/realm/keys", () -> published);
    server.start();
  }

  private void answer(String path, Supplier<String> page) {
    server.createContext(
        path,
        exchange -> {
          open.acquireUninterruptibly();
          open.release();
          byte[] body = page.get().getBytes(StandardCharsets.UTF_8);
          exchange.sendResponseHeaders(200, body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
  }

  public String url() {
    return (tls == null ? "http" : "https") + "://127.0.0.1:" + port + "/realm";
  }

  /** What a master needs to take its tokens beside callers who prove nothing. */
  public Map<String, String> settings() {
    return Map.of(
        "cadastre.security.authentication", "simple, oidc",
        "cadastre.security.oidc.issuer", url(),
        "cadastre.security.oidc.audience", "cadastre",
        "cadastre.security.oidc.user.claim", "email");
  }

  /** From now on nobody gets an answer, until {@link #resume}. */
  public void hang() {
    open.acquireUninterruptibly();
  }

  public void resume() {
    open.release();
  }

  /** Whoever connects is refused, until {@link #comeBack}. */
  public void leave() {
    server.stop(0);
  }

  public void comeBack() throws IOException {
    server = create(port);
    serve();
  }

  /** The key that it has from the start. */
  public ECKey key() {
    return key;
  }

  public static ECKey key(String id) throws JOSEException {
    return new ECKeyGenerator(Curve.P_256).keyID(id).generate();
  }

  /** Has these keys now, and no others. */
  public void publish(ECKey... keys) {
    published = page(keys);
  }

  private static String page(ECKey... keys) {
    return new JWKSet(List.of(keys)).toPublicJWKSet().toString();
  }

  /** For alice, and good for ten minutes. */
  public JWTClaimsSet.Builder claims() {
    return new JWTClaimsSet.Builder()
        .issuer(url())
        .audience(List.of("other", "cadastre"))
        .jwtID("7f3a")
        .claim("email", "alice@example.com")
        .claim("groups", List.of("staff", "etl"))
        .expirationTime(Date.from(Instant.now().plusSeconds(600)));
  }

  /** A token by this key. */
  public static String signed(ECKey by, JWTClaimsSet.Builder claims) throws JOSEException {
    return signed(
        new JWSHeader.Builder(JWSAlgorithm.ES256).keyID(by.getKeyID()).build(),
        new ECDSASigner(by),
        claims);
  }

  public static String signed(JWSHeader header, JWSSigner signer, JWTClaimsSet.Builder claims)
      throws JOSEException {
    SignedJWT token = new SignedJWT(header, claims.build());
    token.sign(signer);
    return token.serialize();
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }
}
