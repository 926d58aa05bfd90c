package io.cadastre.core.tls;

import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.config.Configuration;
import io.cadastre.core.error.MetadataException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The TLS files of a process. A process that only makes calls needs no certificate of its own.
 *
 * @param certificate the process's certificate, followed by any intermediate certificates
 * @param key the certificate's private key
 * @param authorities the certificates of the trusted CAs
 */
public record TlsFiles(Optional<Path> certificate, Optional<Path> key, Path authorities) {
  static final String CERTIFICATE = ConfigKeys.TLS_CERTIFICATE.name();
  static final String KEY = ConfigKeys.TLS_KEY.name();
  static final String CA = ConfigKeys.TLS_CA.name();

  /**
   * Checks that the certificate and the key are set together.
   *
   * @throws MetadataException INVALID_ARGUMENT if only one of them is set
   */
  public TlsFiles {
    if (certificate.isPresent() != key.isPresent()) {
      throw MetadataException.invalid(
          certificate.isPresent() ? KEY : CERTIFICATE,
          "a certificate and its key must be set together; only "
              + (certificate.isPresent() ? CERTIFICATE : KEY)
              + " is set");
    }
  }

  /** Returns the configured files, or empty if TLS is off. */
  public static Optional<TlsFiles> of(Configuration configuration) {
    return configuration
        .get(ConfigKeys.TLS_CA)
        .map(authorities ->
            new TlsFiles(
                configuration.get(ConfigKeys.TLS_CERTIFICATE),
                configuration.get(ConfigKeys.TLS_KEY),
                authorities));
  }
}
