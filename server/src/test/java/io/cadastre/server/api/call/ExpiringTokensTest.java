package io.cadastre.server.api.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.config.Authentication;
import io.cadastre.core.testing.ManualTimeSource;
import io.cadastre.core.token.AccessToken;
import io.cadastre.core.token.KnownToken;
import io.cadastre.core.token.TokenTable;
import io.cadastre.core.user.TrustedUsers;
import io.cadastre.daemon.metrics.Metrics;
import io.cadastre.daemon.metrics.PrometheusText;
import io.cadastre.server.cluster.quorum.WarningCode;
import io.cadastre.server.testing.Series;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ExpiringTokensTest {
  private final ManualTimeSource time = new ManualTimeSource(System.currentTimeMillis());
  private final AccessToken secret = AccessToken.create();
  private final Metrics metrics = new Metrics();
  private TokenTable table = TokenTable.EMPTY;
  private final ExpiringTokens expiring = new ExpiringTokens(() -> table, time);
  private final CredentialExpiryMonitor monitor =
      new CredentialExpiryMonitor(Optional.empty(), Optional.empty(), expiring, metrics);
  private final Authenticator authenticator =
      new Authenticator(
          Set.of(Authentication.TOKEN),
          TrustedUsers.ALL,
          Optional.empty(),
          Set::of,
          () -> table,
          expiring::used);

  private KnownToken create(String digest, Duration lifetime) {
    long now = time.wallMillis();
    KnownToken token =
        new KnownToken(
            secret.id(), digest, "etl", List.of(), "root", now, now + lifetime.toMillis());
    table = TokenTable.of(List.of(token));
    return token;
  }

  private Principal useAfter(Duration pause) {
    time.advance(pause);
    return authenticator.principal(
        Principal.unproven("127.0.0.1:1"), "Bearer " + secret.secretText());
  }

  private long gauge() {
    return Series.value(PrometheusText.of(metrics), "cadastre_token_expiry_seconds");
  }

  @Test
  void onlyAUseInTheLastTwoWeeksWarnsAndARevocationEndsTheWarning() {
    create(secret.digest(), Duration.ofDays(90));
    useAfter(Duration.ofDays(76).minusMinutes(1));
    time.advance(Duration.ofMinutes(2));
    assertThat(monitor.warnings()).isEmpty();
    assertThat(gauge()).isZero();

    useAfter(Duration.ofDays(4).minusMinutes(1));
    assertThat(gauge()).isEqualTo(Duration.ofDays(10).toSeconds());
    assertThat(monitor.warnings())
        .singleElement()
        .satisfies(warning -> {
          assertThat(warning.code()).isEqualTo(WarningCode.TOKEN_EXPIRING);
          assertThat(warning.text()).contains("10 days").doesNotContain("etl", secret.id());
        });

    table = TokenTable.EMPTY;
    assertThat(monitor.warnings()).isEmpty();
  }

  @Test
  void anOpenStreamIsAUseAndTheWarningEndsADayAfterTheLastOne() {
    create(secret.digest(), Duration.ofDays(90));
    Principal stream = useAfter(Duration.ZERO);
    time.advance(Duration.ofDays(90).minusHours(1));
    authenticator.check(stream);

    time.advance(Duration.ofHours(24));
    assertThat(gauge()).isNegative();
    assertThat(monitor.warnings().get(0).text()).contains("has expired");
    time.advance(Duration.ofHours(2));
    assertThat(monitor.warnings()).isEmpty();
  }

  @Test
  void tokensThatProgramsRenewDoNotWarn() {
    create(secret.digest(), Duration.ofDays(1));
    useAfter(Duration.ofHours(23));
    assertThat(monitor.warnings()).as("short-lived").isEmpty();

    create(secret.digest(), Duration.ofDays(10));
    useAfter(Duration.ofDays(8));
    assertThat(monitor.warnings()).as("rotated with a fifth left").isEmpty();

    KnownToken issued = create("", Duration.ofDays(90));
    time.advance(Duration.ofDays(89));
    expiring.used(issued);
    assertThat(monitor.warnings()).as("of an issuer").isEmpty();
  }
}
