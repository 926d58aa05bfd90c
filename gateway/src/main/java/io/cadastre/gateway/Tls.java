package io.cadastre.gateway;

import io.cadastre.core.bucket.AwsProfiles;
import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.config.Configuration;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.IoErrors;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.tls.ReloadingTls;
import io.cadastre.core.tls.TlsFiles;
import io.cadastre.core.tls.TrustedCertificates;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLException;

/** Creates the TLS contexts of both sides. Failures are INVALID_ARGUMENT, and name the setting. */
final class Tls {
  private Tls() {}

  /** Returns empty if no certificate is configured. Changed files apply to new connections. */
  static Optional<ReloadingTls> forClients(Configuration configuration) {
    Optional<Path> certificate = configuration.get(ConfigKeys.GATEWAY_TLS_CERTIFICATE);
    Optional<Path> key = configuration.get(ConfigKeys.GATEWAY_TLS_KEY);
    if (certificate.isEmpty() && key.isEmpty()) {
      return Optional.empty();
    }
    try {
      // The gateway verifies no client certificates, so its own certificate serves as the CA.
      TlsFiles files = new TlsFiles(certificate, key, certificate.or(() -> key).orElseThrow());
      return Optional.of(new ReloadingTls(files).rewording(Tls::withOwnSettings));
    } catch (MetadataException e) {
      throw new MetadataException(ErrorCode.INVALID_ARGUMENT, withOwnSettings(e.getMessage()), e);
    }
  }

  private static String withOwnSettings(String error) {
    return error
        .replace(ConfigKeys.TLS_CA.name(), ConfigKeys.TLS_CERTIFICATE.name())
        .replace("cadastre.tls.", "cadastre.gateway.tls.");
  }

  static SslContext forStore(Configuration configuration) {
    Optional<Path> own = configuration.get(ConfigKeys.GATEWAY_S3_CA_FILE);
    String setting = own.isPresent() ? ConfigKeys.GATEWAY_S3_CA_FILE.name() : AwsProfiles.CA_BUNDLE;
    Map<String, String> environment = System.getenv();
    SslContextBuilder builder =
        SslContextBuilder.forClient().endpointIdentificationAlgorithm("HTTPS");
    own.or(() -> GatewayProfile.read().caBundle(GatewayProfile.name(environment), environment))
        .ifPresent(file -> builder.trustManager(TrustedCertificates.of(setting, file)));
    try {
      return builder.build();
    } catch (SSLException e) {
      throw MetadataException.invalid(setting, IoErrors.innermost(e));
    }
  }
}
