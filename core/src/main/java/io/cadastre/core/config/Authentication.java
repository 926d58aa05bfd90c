package io.cadastre.core.config;

import java.util.Locale;

/** A way to say who calls. */
public enum Authentication {
  /** By name, which is trusted if it comes from root or from the master's own user. */
  SIMPLE,
  /** By a certificate of the cluster's CA. */
  CERTIFICATE,
  /** By a token that the cluster knows. */
  TOKEN,
  /** By a token of an OpenID Connect issuer. */
  OIDC;

  /** As people write it. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
