package io.cadastre.daemon.metrics;

/** The metrics of certificates, tokens and token issuers. */
public interface SecurityMetricNames {
  MetricGroup SECURITY = new MetricGroup("Security");
  MetricName TLS_EXPIRY_SECONDS =
      SECURITY
          .gauge("cadastre.tls.expiry.seconds")
          .unit("seconds")
          .advice("Below 30 days, run `cadastre security renew`.")
          .help(
              "Time until this master's certificate or an intermediate one expires; 0 without"
                  + " TLS.");
  MetricName TLS_RELOAD_FAILURES =
      SECURITY
          .counter("cadastre.tls.reload.failures")
          .unit("failures")
          .help(
              "Changed certificate files that could not be loaded. The previous ones stay in"
                  + " use.");
  MetricName TOKEN_EXPIRY_SECONDS =
      SECURITY
          .gauge("cadastre.token.expiry.seconds")
          .unit("seconds")
          .advice("If it is not 0, [replace the token](../operating/security.md#tokens).")
          .help(
              "Time left for the first access token that is in use and expires soon; negative"
                  + " after its expiry, and 0 if there is none.");
  MetricName ISSUER_KEYS_AGE_SECONDS =
      SECURITY
          .gauge("cadastre.issuer.keys.age.seconds")
          .unit("seconds")
          .advice(
              "Above 10 minutes, the issuer is unreachable, and `/health` gives the reason."
                  + " After a day its tokens are refused.")
          .help("Time since the OpenID Connect issuer's keys were fetched; 0 without an issuer.");
}
