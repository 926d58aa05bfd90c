package io.cadastre.server.api.call;

import static io.cadastre.server.testing.TestIssuer.signed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jwt.PlainJWT;
import io.cadastre.client.MetadataClient;
import io.cadastre.core.config.ConfigScope;
import io.cadastre.core.config.Configuration;
import io.cadastre.core.config.ConfigurationLoader;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.tls.CertificateMaker;
import io.cadastre.core.tls.ReloadingTls;
import io.cadastre.core.tls.TlsFiles;
import io.cadastre.core.token.TokenTable;
import io.cadastre.core.user.TrustedUsers;
import io.cadastre.server.badinput.Shell;
import io.cadastre.server.testing.TestIssuer;
import io.cadastre.server.testing.TestMaster;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tokens of an issuer of the test's own. */
@Timeout(300)
class IssuedTokensTest {
  private static final Duration DAY = Duration.ofDays(1);
  private static final Duration SHORT = Duration.ofMillis(100);

  private String userClaim = "email";
  private Map<String, String> privileged = Map.of();
  private TestIssuer issuer;
  private IssuedTokens issued;
  private Authenticator authenticator;

  @BeforeEach
  void start() throws Exception {
    issuer = new TestIssuer();
  }

  @AfterEach
  void stop() {
    if (issued != null) {
      issued.close();
    }
    issuer.close();
  }

  private void open(Duration refresh, Duration outage) {
    open(refresh, outage, null);
  }

  private void open(Duration refresh, Duration outage, SSLSocketFactory tls) {
    Map<String, String> settings = new HashMap<>(issuer.settings());
    settings.put("cadastre.security.oidc.user.claim", userClaim);
    settings.putAll(privileged);
    Configuration configuration = ConfigurationLoader.load(ConfigScope.MASTER, settings);
    IssuerKeys.Pace pace = new IssuerKeys.Pace(refresh, SHORT, SHORT, outage);
    issued = new IssuedTokens(configuration, new IssuerKeys(issuer.url(), pace, tls, "issuer"));
    authenticator =
        new Authenticator(
            Set.of(),
            TrustedUsers.ALL,
            Optional.of(issued),
            Set::of,
            () -> TokenTable.EMPTY,
            token -> {});
  }

  private Principal principal(String token) {
    return authenticator.principal(Principal.unproven("127.0.0.1:1"), "Bearer " + token);
  }

  private MetadataException refusal(String token) {
    return catchThrowableOfType(MetadataException.class, () -> principal(token));
  }

  private void awaitTaken(String token) {
    await()
        .pollInterval(Duration.ofMillis(5))
        .until(() -> {
          MetadataException refusal = refusal(token);
          assertThat(refusal == null || refusal.code() == ErrorCode.UNAVAILABLE)
              .as("%s", refusal)
              .isTrue();
          return refusal == null;
        });
  }

  /** As a client finds out that sends again what is UNAVAILABLE. */
  private void refused(String token, String... words) {
    MetadataException refusal =
        await()
            .pollInterval(Duration.ofMillis(5))
            .until(() -> refusal(token), last -> last.code() != ErrorCode.UNAVAILABLE);
    assertThat(refusal.code()).isEqualTo(ErrorCode.UNAUTHENTICATED);
    assertThat(refusal.getMessage()).contains(words).doesNotContain(token);
  }

  @Test
  void keysCountForAWhileWithoutTheirIssuer() throws Exception {
    open(SHORT, DAY);
    String token = signed(issuer.key(), issuer.claims());
    awaitTaken(token);
    Principal alice = principal(token);
    assertThat(alice.proof().user()).isEqualTo("alice@example.com");
    assertThat(alice.proof().groups()).containsExactly("staff", "etl");
    assertThat(alice.proof().text()).isEqualTo("oidc:7f3a");
    authenticator.check(alice);

    issuer.leave();
    await().until(() -> issued.warning().orElse("").contains("the cached keys stay valid until"));
    assertThat(
            principal(signed(issuer.key(), issuer.claims().claim("groups", "one")))
                .proof()
                .groups())
        .containsExactly("one");
    issuer.comeBack();
    await().until(() -> issued.warning().isEmpty());
    authenticator.check(alice);
  }

  @Test
  void aTokenIsNotPrivilegedByAnOrdinaryName() throws Exception {
    privileged = Map.of("cadastre.security.superuser", "admin");
    open(SHORT, DAY);
    List<String> groups = List.of("supergroup", "staff", "operators");
    String token = signed(issuer.key(), issuer.claims().claim("groups", groups));
    awaitTaken(token);

    assertThat(principal(token).proof().groups()).containsExactly("staff");
    refused(signed(issuer.key(), issuer.claims().claim("email", "admin")), "superuser 'admin'");
  }

  @Test
  void aTokenIsPrivilegedByTheNamesThatWereChosenForIt() throws Exception {
    privileged =
        Map.of(
            "cadastre.security.superuser", "alice@example.com",
            "cadastre.security.supergroup", "supergroup");
    open(SHORT, DAY);
    String token = signed(issuer.key(), issuer.claims().claim("groups", "supergroup"));
    awaitTaken(token);

    assertThat(principal(token).proof().groups()).containsExactly("supergroup");
  }

  @Test
  void keysOfAnIssuerThatIsAwayForTooLong() throws Exception {
    open(SHORT, Duration.ZERO);
    String token = signed(issuer.key(), issuer.claims());
    await()
        .until(() -> refusal(token).getMessage().contains("the issuer's last response is too old"));
    assertThat(refusal(token).code()).isEqualTo(ErrorCode.UNAVAILABLE);
    issuer.leave();
    await().until(() -> issued.warning().orElse("").contains("all of its tokens are refused"));
  }

  @Test
  void aNewKeyCountsSoon() throws Exception {
    open(DAY, DAY);
    awaitTaken(signed(issuer.key(), issuer.claims()));
    ECKey next = TestIssuer.key("next");
    issuer.publish(issuer.key(), next);
    awaitTaken(signed(next, issuer.claims()));

    ECKey alone = TestIssuer.key("alone");
    issuer.publish(alone);
    awaitTaken(signed(new JWSHeader(JWSAlgorithm.ES256), new ECDSASigner(alone), issuer.claims()));
  }

  /**
   * Covers an OpenID Connect token that is expired or unsigned, has the wrong audience, issuer, key
   * or algorithm, or has no user name. The error is UNAUTHENTICATED: "The token is not a valid
   * token of the issuer ISSUER", with the reason. The exit code is 3.
   */
  @Test
  @Tag("bad-input:token.issued")
  void tokensThatDoNotCount() throws Exception {
    open(DAY, DAY);
    ECKey key = issuer.key();
    refused(signed(key, issuer.claims().audience("other")), issuer.url(), "aud=[other]");
    Date past = Date.from(Instant.now().minusSeconds(300));
    refused(signed(key, issuer.claims().expirationTime(past)), "Expired");
    refused(signed(key, issuer.claims().issuer("https://other")), "iss");
    refused(signed(key, issuer.claims().claim("email", null)), "email");
    refused(signed(key, issuer.claims().claim("email", " ")), "email does not contain a user name");
    refused(signed(key, issuer.claims().claim("groups", Arrays.asList(1, null))), "groups");
    refused(
        signed(TestIssuer.key("foreign"), issuer.claims()),
        "a key that the issuer does not publish: foreign");
    ECKey liar = new ECKey.Builder(TestIssuer.key("liar")).keyID(key.getKeyID()).build();
    refused(signed(liar, issuer.claims()), "Invalid signature");
    refused(new PlainJWT(issuer.claims().build()).serialize(), "Unsecured");
    refused(
        signed(
            new JWSHeader.Builder(JWSAlgorithm.HS256)
                .keyID(key.getKeyID())
                .type(JOSEObjectType.JWT)
                .build(),
            new MACSigner(key.toECPublicKey().getEncoded()),
            issuer.claims()),
        "it is signed with HS256; expected one of [ES256, ");
    refused("cad_nonsense", "The token is not a valid token");
  }

  @Test
  void anUnverifiedEmailAddressIsNotAUserName() throws Exception {
    open(DAY, DAY);
    for (Object verified : List.of(true, "true")) {
      awaitTaken(signed(issuer.key(), issuer.claims().claim("email_verified", verified)));
    }
    for (Object unverified : List.of(false, "false", 0)) {
      String token = signed(issuer.key(), issuer.claims().claim("email_verified", unverified));
      assertThat(refusal(token)).hasMessageContaining("email_verified is not true");
    }
  }

  @Test
  void anUnverifiedEmailAddressDoesNotMatterForAnotherUserClaim() throws Exception {
    userClaim = "sub";
    open(DAY, DAY);
    awaitTaken(signed(issuer.key(), issuer.claims().subject("u1").claim("email_verified", false)));
  }

  private String typed(String type) throws Exception {
    return signed(
        new JWSHeader.Builder(JWSAlgorithm.ES256)
            .keyID(issuer.key().getKeyID())
            .type(new JOSEObjectType(type))
            .build(),
        new ECDSASigner(issuer.key()),
        issuer.claims());
  }

  @Test
  void aTypeMayHaveItsMediaTypePrefix() throws Exception {
    open(DAY, DAY);
    for (String type : List.of("JWT", "application/jwt", "at+jwt", "application/at+JWT")) {
      awaitTaken(typed(type));
    }
    refused(typed("logout+jwt"), "logout+jwt");
  }

  /**
   * Covers the case that a token arrives before the issuer has ever responded. The error is
   * UNAVAILABLE: "The keys of the issuer ISSUER are not available". The client retries until its
   * timeout.
   */
  @Test
  @Tag("bad-input:token.issuer.away")
  void anIssuerThatHasNeverAnswered() throws Exception {
    issuer.leave();
    open(DAY, DAY);
    String token = signed(issuer.key(), issuer.claims());
    await().until(() -> issued.warning().isPresent());
    MetadataException refusal = refusal(token);
    assertThat(refusal.code()).isEqualTo(ErrorCode.UNAVAILABLE);
    assertThat(refusal)
        .hasMessageContaining("The keys of the issuer " + issuer.url() + " are not available")
        .hasMessageContaining("Connection refused");
    issuer.comeBack();
    awaitTaken(token);
  }

  @Test
  void anIssuerWithACertificateOfTheCompany(@TempDir Path directory) throws Exception {
    CertificateMaker maker = CertificateMaker.create("company", DAY);
    CertificateMaker.Issued own = maker.master("login", List.of("127.0.0.1"), DAY);
    Path authorities = directory.resolve("ca.pem");
    Files.writeString(authorities, maker.authority().certificatePem());
    Path key = Files.writeString(directory.resolve("key.pem"), own.keyPem());
    Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
    Path certificate = Files.writeString(directory.resolve("own.pem"), own.certificatePem());
    SSLContext tls = SSLContext.getInstance("TLS");
    KeyManager shown =
        new ReloadingTls(new TlsFiles(Optional.of(certificate), Optional.of(key), authorities))
            .keyManager();
    tls.init(new KeyManager[] {shown}, null, null);
    issuer.close();
    issuer = new TestIssuer(tls);

    open(DAY, DAY);
    await().until(() -> issued.warning().orElse("").contains("cadastre.security.oidc.ca"));
    issued.close();
    Path other = directory.resolve("other.pem");
    Files.writeString(other, CertificateMaker.create("other", DAY).authority().certificatePem());
    open(DAY, DAY, IssuedTokens.believing(other));
    await()
        .until(() -> issued.warning().orElse("").contains("unset it if the issuer has a public"));
    issued.close();
    open(DAY, DAY, IssuedTokens.believing(authorities));
    awaitTaken(signed(issuer.key(), issuer.claims()));
    assertThatThrownBy(() -> IssuedTokens.believing(key))
        .hasMessageContaining("cadastre.security.oidc.ca");
  }

  /** Whoever waited for the issuer would do so each time. */
  private void assertNoWait(String token) {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    long self = Thread.currentThread().getId();
    long fewest = Long.MAX_VALUE;
    for (int i = 0; i < 5; i++) {
      long before = threads.getThreadInfo(self).getWaitedCount();
      assertThat(refusal(token).code()).isEqualTo(ErrorCode.UNAVAILABLE);
      fewest = Math.min(fewest, threads.getThreadInfo(self).getWaitedCount() - before);
    }
    assertThat(fewest).as("times that this thread has waited").isZero();
  }

  @Test
  void anIssuerThatHangsDelaysOnlyItsTokens(@TempDir Path directory) throws Exception {
    issuer.hang();
    open(DAY, DAY);
    String token = signed(issuer.key(), issuer.claims());
    assertNoWait(token);
    Path file = Files.writeString(directory.resolve("token"), token);
    try (TestMaster master = TestMaster.in(directory).with(issuer.settings()).start();
        MetadataClient alice =
            MetadataClient.builder().masters(master.address()).token("file:" + file).build()) {
      master.client().createDirectory("/shared");
      CompletableFuture<String> waits =
          CompletableFuture.supplyAsync(() -> alice.getStatus("/shared").value().getPath());
      for (int i = 0; i < 100; i++) {
        master.client().getStatus("/shared");
      }
      String settings = "cadastre.token=file:" + file;
      assertThat(
              new Shell(
                      directory,
                      master.address(),
                      Files.writeString(file.resolveSibling("c"), settings))
                  .run("--timeout", "2s", "fs", "stat", "/shared")
                  .err())
          .contains("No answer within the call's timeout", "The keys of the issuer");
      assertThat(waits).isNotDone();
      issuer.resume();
      assertThat(waits.get()).isEqualTo("/shared");
    }
  }
}
