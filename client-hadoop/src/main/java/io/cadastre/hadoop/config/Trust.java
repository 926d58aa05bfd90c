package io.cadastre.hadoop.config;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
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
  private static final Map<ByteBuffer, SSLSocketFactory> FACTORIES = new HashMap<>();

  private Trust() {}

  /**
   * Connections that trust the certificates of a PEM or DER file, and no others.
   *
   * @throws IOException if it cannot be read, or holds none
   */
  public static synchronized SSLSocketFactory in(String file) throws IOException {
    try {
      byte[] bytes = Files.readAllBytes(Paths.get(file));
      ByteBuffer key = ByteBuffer.wrap(bytes);
      if (!FACTORIES.containsKey(key)) {
        byte[] certificates = isDer(bytes) ? bytes : unindented(TextFile.decode(file, bytes));
        FACTORIES.put(key, trusting(new ByteArrayInputStream(certificates)));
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

  /** The tag of a sequence and the start of a long length, which no text begins with. */
  private static boolean isDer(byte[] bytes) {
    return bytes.length > 1 && bytes[0] == 0x30 && (bytes[1] & 0xc0) == 0x80;
  }

  /** Java's parser refuses indented PEM. */
  private static byte[] unindented(String pem) {
    String lines = pem.replaceAll("(?m)^[ \t]+|[ \t]+$", "").trim() + "\n";
    return lines.getBytes(StandardCharsets.UTF_8);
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
