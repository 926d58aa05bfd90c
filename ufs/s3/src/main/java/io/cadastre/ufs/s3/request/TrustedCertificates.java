package io.cadastre.ufs.s3.request;

import io.cadastre.core.error.MetadataException;
import io.cadastre.core.tls.PemFile;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;

/** Trust in the certificates of one file, and in no others. Stateless. */
public final class TrustedCertificates {
  private TrustedCertificates() {}

  /**
   * Reads a file of certificates, PEM or DER.
   *
   * @param setting what names the file, for messages
   * @throws MetadataException INVALID_ARGUMENT if it cannot be read or has none
   */
  public static TrustManager[] of(String setting, Path file) {
    List<X509Certificate> certificates =
        PemFile.certificates(setting, file, PemFile.read(setting, file));
    try {
      KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
      trusted.load(null, null);
      int number = 0;
      for (Certificate certificate : certificates) {
        trusted.setCertificateEntry("ca-" + number++, certificate);
      }
      TrustManagerFactory factory =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      factory.init(trusted);
      return factory.getTrustManagers();
    } catch (IOException | GeneralSecurityException e) {
      throw MetadataException.invalid(setting, file + " cannot be trusted: " + e.getMessage());
    }
  }
}
