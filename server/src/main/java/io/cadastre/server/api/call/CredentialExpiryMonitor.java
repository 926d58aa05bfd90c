package io.cadastre.server.api.call;

import io.cadastre.core.tls.ReloadingTls;
import io.cadastre.daemon.metrics.MetricNames;
import io.cadastre.daemon.metrics.Metrics;
import io.cadastre.server.cluster.quorum.HealthWarning;
import io.cadastre.server.cluster.quorum.WarningCode;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Warns before authentication starts to fail. Three problems would otherwise go unnoticed. Open
 * connections outlive this master's certificate, so its expiry shows only at the next restart. The
 * cached keys of an unreachable token issuer stay valid for a while. And no client learns when its
 * access token expires.
 */
public final class CredentialExpiryMonitor {
  private static final Duration EARLY = Duration.ofDays(30);

  private final Optional<ReloadingTls> tls;
  private final Optional<IssuedTokens> issued;
  private final ExpiringTokens expiring;

  public CredentialExpiryMonitor(
      Optional<ReloadingTls> tls,
      Optional<IssuedTokens> issued,
      ExpiringTokens expiring,
      Metrics metrics) {
    this.tls = tls;
    this.issued = issued;
    this.expiring = expiring;
    metrics.gauge(
        MetricNames.TOKEN_EXPIRY_SECONDS,
        () -> expiring.timeLeft().map(Duration::toSeconds).orElse(0L));
    metrics.gauge(MetricNames.TLS_EXPIRY_SECONDS, () -> left().map(Duration::toSeconds).orElse(0L));
    metrics.count(MetricNames.TLS_RELOAD_FAILURES, () -> tls.map(ReloadingTls::failures).orElse(0));
    metrics.gauge(
        MetricNames.ISSUER_KEYS_AGE_SECONDS,
        () -> issued.map(tokens -> tokens.keysAge().toSeconds()).orElse(0L));
  }

  private Optional<Duration> left() {
    return tls.flatMap(ReloadingTls::expires)
        .map(expires -> Duration.between(Instant.now(), expires));
  }

  public List<HealthWarning> warnings() {
    return Stream.of(
            rejection().map(WarningCode.CERTIFICATE_REJECTED::warning),
            expiry().map(WarningCode.CERTIFICATE_EXPIRING::warning),
            expiring.timeLeft().map(CredentialExpiryMonitor::tokenExpiry),
            issued.flatMap(IssuedTokens::warning).map(WarningCode.ISSUER_UNREACHABLE::warning))
        .flatMap(Optional::stream)
        .toList();
  }

  /** Names neither the token nor its user, because /health needs no authentication. */
  private static HealthWarning tokenExpiry(Duration left) {
    String when = left.toDays() > 1 ? left.toDays() + " days" : left.toMinutes() + " minutes";
    return WarningCode.TOKEN_EXPIRING.warning(
        "An access token in use "
            + (left.isNegative() ? "has expired" : "expires in " + when)
            + ". This master's log names it. Replace the token, and then revoke it");
  }

  private Optional<String> rejection() {
    return tls.flatMap(ReloadingTls::rejection)
        .map(reason ->
            "This master still uses its previous certificate and would not start with the"
                + " current files: "
                + reason);
  }

  private Optional<String> expiry() {
    return left()
        .filter(left -> left.compareTo(EARLY) < 0)
        .map(left ->
            (left.isNegative()
                    ? "This master's certificate has expired"
                    : "This master's certificate expires in " + left.toDays() + " days")
                + ". Run `cadastre security renew`");
  }
}
