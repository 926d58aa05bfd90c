package io.cadastre.core.tls;

import io.cadastre.core.error.IoErrors;
import io.cadastre.core.error.MetadataException;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Trusts a store only if the certificates of one file vouch for it. A refusal names that file,
 * because the environment can choose it without the user's knowledge. Thread-safe.
 */
public final class TrustedCertificates extends X509ExtendedTrustManager {
  private interface Check {
    void run() throws CertificateException;
  }

  @SuppressWarnings("ArrayRecordComponent")
  private record Parsed(byte[] content, X509ExtendedTrustManager trust) {}

  /** Each mount has a client, and a system's bundle of CAs takes a megabyte once it is parsed. */
  private static final Map<Path, Parsed> PARSED = new ConcurrentHashMap<>();

  private final X509ExtendedTrustManager trust;
  private final String source;

  private TrustedCertificates(X509ExtendedTrustManager trust, String source) {
    this.trust = trust;
    this.source = source;
  }

  /**
   * Reads a file of certificates, PEM or DER.
   *
   * @param setting what names the file, for messages
   * @throws MetadataException INVALID_ARGUMENT if it cannot be read or has none
   */
  public static TrustedCertificates of(String setting, Path file) {
    byte[] content = PemFile.read(setting, file);
    Parsed parsed =
        PARSED.compute(
            file,
            (path, known) ->
                known != null && Arrays.equals(known.content(), content)
                    ? known
                    : parse(setting, file, content));
    return new TrustedCertificates(parsed.trust(), file + " (" + setting + ")");
  }

  private static Parsed parse(String setting, Path file, byte[] content) {
    try {
      return new Parsed(content, TlsMaterial.trust(PemFile.certificates(setting, file, content)));
    } catch (IOException | GeneralSecurityException e) {
      throw MetadataException.invalid(setting, file + " cannot be trusted: " + e.getMessage());
    }
  }

  /** The exception has no cause, because some messages show only the innermost one. */
  private void check(X509Certificate[] chain, Check check) throws CertificateException {
    try {
      check.run();
    } catch (CertificateException e) {
      throw new CertificateException(
          "The store's certificate, issued by "
              + chain[0].getIssuerX500Principal()
              + ", fails the check against "
              + source
              + ": "
              + IoErrors.innermost(e));
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    check(chain, () -> trust.checkServerTrusted(chain, type));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    check(chain, () -> trust.checkServerTrusted(chain, type, socket));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    check(chain, () -> trust.checkServerTrusted(chain, type, engine));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    throw new CertificateException(source + " applies only to servers");
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    checkClientTrusted(chain, type);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    checkClientTrusted(chain, type);
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return trust.getAcceptedIssuers();
  }
}
