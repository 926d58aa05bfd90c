package io.cadastre.core.api;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** Why an address cannot be that of a master that works now. */
public enum AddressTrouble {
  REFUSED("refuses the connection", false),
  UNKNOWN_HOST("is on an unknown host", false),
  HTTP_PORT("is an HTTP port", true),
  RAFT_PORT("is a Raft port", true),
  NO_TLS("does not use TLS; unset cadastre.tls.ca", true),
  NOT_BELIEVED(
      "presents a certificate that is not signed by the CA in cadastre.tls.ca, or is for another"
          + " host",
      true),
  CLOSED("closes the connection; it may require TLS (set cadastre.tls.ca)", false),
  CLOSED_TLS(
      "closes the connection; it may not accept the certificate in cadastre.tls.certificate",
      false),
  EXPIRED("presents a certificate that has expired; run `cadastre security renew`", true),
  NOT_YET_VALID("presents a certificate that is not valid yet; check the clocks", true),
  OWN_EXPIRED(
      "rejects the certificate in cadastre.tls.certificate as expired or not valid yet; renew it,"
          + " or check the clocks",
      false),
  UNVERIFIABLE_HOST(
      "has a host name for which Java cannot verify a certificate, such as one with an underscore;"
          + " use another name or address that the certificate lists",
      true);

  private final String text;
  private final boolean lasting;

  AddressTrouble(String text, boolean lasting) {
    this.text = text;
    this.lasting = lasting;
  }

  /** In words, to follow the address. */
  public String text() {
    return text;
  }

  /** Whether the address is wrong, and no waiting helps. */
  public boolean lasting() {
    return lasting;
  }

  /**
   * What a master's failure to say what it is means for its address; empty if that may be right.
   *
   * @param encrypted whether the caller speaks TLS
   */
  public static Optional<AddressTrouble> of(MetadataException failure, boolean encrypted) {
    // Every release answers the question who leads; the port for Raft has other services.
    if (failure.code() == ErrorCode.UNSUPPORTED) {
      return Optional.of(RAFT_PORT);
    }
    if (failure.getMessage().contains("First received frame was not SETTINGS")) {
      return Optional.of(HTTP_PORT);
    }
    for (Throwable cause = failure.getCause(); cause != null; cause = cause.getCause()) {
      if (cause instanceof UnknownHostException) {
        return Optional.of(UNKNOWN_HOST);
      }
      // Netty has a subclass for a connection that nobody has refused.
      if (cause instanceof ConnectException
          && !cause.getClass().getSimpleName().contains("Timeout")) {
        return Optional.of(REFUSED);
      }
      // Of gRPC's own copy of Netty.
      if (cause.getClass().getSimpleName().equals("NotSslRecordException")) {
        return Optional.of(NO_TLS);
      }
      if (cause instanceof CertificateException) {
        return Optional.of(ofCertificate(cause));
      }
    }
    // A server that wants TLS says nothing; one that refuses a certificate may send an alert.
    String text = failure.getMessage().toLowerCase(Locale.ROOT);
    // BoringSSL writes SSLV3_ALERT_CERTIFICATE_EXPIRED; the JDK, "alert: certificate_expired".
    if (text.contains("certificate_expired")) {
      return Optional.of(OWN_EXPIRED);
    }
    boolean closed =
        Stream.of("network closed", "reset by", "_alert_", "fatal alert").anyMatch(text::contains);
    return closed ? Optional.of(encrypted ? CLOSED_TLS : CLOSED) : Optional.empty();
  }

  /** Why a handshake rejected the certificate of a server. */
  public static AddressTrouble ofCertificate(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof CertificateExpiredException) {
        return EXPIRED;
      }
      if (cause instanceof CertificateNotYetValidException) {
        return NOT_YET_VALID;
      }
      if (String.valueOf(cause.getMessage()).contains("Illegal given domain name")) {
        return UNVERIFIABLE_HOST;
      }
    }
    return NOT_BELIEVED;
  }
}
