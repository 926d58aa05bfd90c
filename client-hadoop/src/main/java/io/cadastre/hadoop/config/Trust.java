package io.cadastre.hadoop.config;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Paths;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.HashMap;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;

/** Connections to masters whose certificates a CA of one's own has signed. */
public final class Trust {
  /** By the file's content. File systems share connections only if they have the same factory. */
  private static final Map<String, SSLSocketFactory> FACTORIES = new HashMap<>();

  private Trust() {}

  /**
   * Connections that trust the certificates of a PEM file, and no others.
   *
   * @throws IOException if it cannot be read, or holds none
   */
  public static synchronized SSLSocketFactory in(String file) throws IOException {
    try {
      byte[] certificates = Files.readAllBytes(Paths.get(file));
      String key = new String(certificates, StandardCharsets.ISO_8859_1);
      if (!FACTORIES.containsKey(key)) {
        FACTORIES.put(
            key,
            trusting(new ByteArrayInputStream(plain(key).getBytes(StandardCharsets.ISO_8859_1))));
      }
      return FACTORIES.get(key);
    } catch (IOException | GeneralSecurityException e) {
      throw new IOException(
          Settings.TLS_CA
              + ": expected a PEM file of certificates at "
              + file
              + ": "
              + e
              + ". `openssl x509 -in FILE -out ca.pem` converts a TRUSTED CERTIFICATE, or"
              + " extracts the certificate from a file that also has a key",
          e);
    }
  }

  /** Removes from PEM what Java's parser refuses: a byte order mark, UTF-16 and indentation. */
  private static String plain(String bytes) {
    String text = bytes.replace("\0", "");
    int start = text.indexOf("-----BEGIN ");
    return start < 0
        ? bytes
        : text.substring(start).replaceAll("(?m)^[ \t]+|[ \t]+$", "").trim() + "\n";
  }

  private static SSLSocketFactory trusting(InputStream in)
      throws IOException, GeneralSecurityException {
    KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
    trusted.load(null, null);
    for (Certificate ca : CertificateFactory.getInstance("X.509").generateCertificates(in)) {
      trusted.setCertificateEntry("ca-" + trusted.size(), ca);
    }
    if (trusted.size() == 0) {
      throw new IOException("the file contains no certificate");
    }
    TrustManagerFactory trust =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(trusted);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    return context.getSocketFactory();
  }
}
