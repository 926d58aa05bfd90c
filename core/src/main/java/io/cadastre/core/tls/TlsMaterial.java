package io.cadastre.core.tls;

import static io.cadastre.core.tls.TlsFiles.CA;
import static io.cadastre.core.tls.TlsFiles.CERTIFICATE;
import static io.cadastre.core.tls.TlsFiles.KEY;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import javax.crypto.spec.PBEParameterSpec;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.security.auth.x500.X500Principal;

/**
 * What was in the files at one moment, and fits together.
 *
 * @param chain the own certificate first; empty if there is none
 * @param keys null if there is no certificate
 */
record TlsMaterial(
    List<X509Certificate> chain, X509ExtendedKeyManager keys, X509ExtendedTrustManager trust) {
  private static final char[] NO_PASSWORD = new char[0];

  /** The files as they are. */
  record Content(byte[] certificate, byte[] key, byte[] authorities) {
    static Content read(TlsFiles files) {
      return new Content(
          files.certificate().map(file -> PemFile.read(CERTIFICATE, file)).orElse(null),
          files.key().map(file -> PemFile.read(KEY, file)).orElse(null),
          PemFile.read(CA, files.authorities()));
    }

    boolean isSame(Content other) {
      return Arrays.equals(certificate, other.certificate)
          && Arrays.equals(key, other.key)
          && Arrays.equals(authorities, other.authorities);
    }
  }

  /**
   * Reads and checks all of them.
   *
   * @param server whether the certificate must also be valid for a server
   * @throws io.cadastre.core.error.MetadataException INVALID_ARGUMENT that names file and cause
   */
  static TlsMaterial of(TlsFiles files, Content content, boolean server) {
    try {
      X509ExtendedTrustManager trust =
          trust(PemFile.certificates(CA, files.authorities(), content.authorities()));
      if (files.certificate().isEmpty()) {
        return new TlsMaterial(List.of(), null, trust);
      }
      Path file = files.certificate().get();
      List<X509Certificate> found = PemFile.certificates(CERTIFICATE, file, content.certificate());
      Path keyFile = files.key().get();
      checkPrivate(keyFile);
      PrivateKey key = PemFile.key(KEY, keyFile, content.key());
      PortableAlgorithms.checkKey(keyFile, key);
      X509Certificate own =
          found.stream()
              .filter(certificate -> fits(key, certificate.getPublicKey()))
              .findFirst()
              .orElseThrow(() ->
                  PemFile.wrong(KEY, keyFile, "is not the key of the certificate in " + file));
      List<X509Certificate> chain = chain(own, found);
      checkDates(file, chain);
      checkIssuer(files, chain, trust);
      // Peers do not verify the signature on a certificate that they trust directly.
      List<X509Certificate> trusted = List.of(trust.getAcceptedIssuers());
      PortableAlgorithms.checkSignatures(
          file, chain.stream().takeWhile(certificate -> !trusted.contains(certificate)).toList());
      if (server) {
        checkServer(file, chain, trust);
      }
      return new TlsMaterial(chain, keys(chain, key), trust);
    } catch (GeneralSecurityException | IOException e) {
      throw PemFile.wrong(CERTIFICATE, files.authorities(), "cannot be used: " + e.getMessage());
    }
  }

  /** The certificate followed by its issuers, whatever their order in the file. */
  private static List<X509Certificate> chain(X509Certificate own, List<X509Certificate> found) {
    List<X509Certificate> chain = new ArrayList<>();
    Optional<X509Certificate> next = Optional.of(own);
    while (next.isPresent()) {
      chain.add(next.get());
      X500Principal issuer = next.get().getIssuerX500Principal();
      next =
          found.stream()
              .filter(other -> other.getSubjectX500Principal().equals(issuer))
              .filter(other -> !chain.contains(other))
              .findFirst();
    }
    return List.copyOf(chain);
  }

  static X509ExtendedTrustManager trust(List<X509Certificate> authorities)
      throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    int number = 0;
    for (X509Certificate authority : authorities) {
      store.setCertificateEntry("ca" + number++, authority);
    }
    TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
    factory.init(store);
    for (TrustManager manager : factory.getTrustManagers()) {
      if (manager instanceof X509ExtendedTrustManager extended) {
        return extended;
      }
    }
    throw new GeneralSecurityException("this Java runtime has no X.509 trust manager");
  }

  private static X509ExtendedKeyManager keys(List<X509Certificate> chain, PrivateKey key)
      throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    // The store never leaves memory, so the default of 10,000 rounds would protect nothing.
    PBEParameterSpec oneRound = new PBEParameterSpec(new byte[16], 1);
    store.setEntry(
        "own",
        new KeyStore.PrivateKeyEntry(key, chain.toArray(X509Certificate[]::new)),
        new KeyStore.PasswordProtection(NO_PASSWORD, "PBEWithHmacSHA256AndAES_256", oneRound));
    KeyManagerFactory factory = KeyManagerFactory.getInstance("SunX509");
    factory.init(store, NO_PASSWORD);
    for (KeyManager manager : factory.getKeyManagers()) {
      if (manager instanceof X509ExtendedKeyManager extended) {
        return extended;
      }
    }
    throw new GeneralSecurityException("this Java runtime has no X.509 key manager");
  }

  private static void checkDates(Path file, List<X509Certificate> chain) {
    Optional<String> problem = CertificateDates.problem(chain);
    if (problem.isPresent()) {
      throw PemFile.wrong(CERTIFICATE, file, problem.get());
    }
  }

  private static void checkPrivate(Path file) throws IOException {
    if (!Files.getFileStore(file).supportsFileAttributeView("posix")) {
      return;
    }
    Set<PosixFilePermission> modes = Files.getPosixFilePermissions(file);
    if (modes.contains(PosixFilePermission.OTHERS_READ)
        || modes.contains(PosixFilePermission.OTHERS_WRITE)
        || modes.contains(PosixFilePermission.GROUP_WRITE)) {
      throw PemFile.wrong(
          KEY,
          file,
          "is readable or writable by other users; run chmod 600 on it, or chmod 640 for a"
              + " service's group");
    }
  }

  private static boolean fits(PrivateKey key, PublicKey certified) {
    String algorithm = key.getAlgorithm().equals("RSA") ? "SHA256withRSA" : "SHA256withECDSA";
    byte[] question = new byte[32];
    new SecureRandom().nextBytes(question);
    try {
      Signature signer = Signature.getInstance(algorithm);
      signer.initSign(key);
      signer.update(question);
      byte[] signed = signer.sign();
      signer.initVerify(certified);
      signer.update(question);
      return signer.verify(signed);
    } catch (GeneralSecurityException e) {
      return false;
    }
  }

  /** Others believe the same CAs, as a rule: what they would refuse is refused here, in words. */
  private static void checkIssuer(
      TlsFiles files, List<X509Certificate> chain, X509ExtendedTrustManager trust) {
    try {
      X509Certificate[] all = chain.toArray(X509Certificate[]::new);
      trust.checkClientTrusted(all, chain.get(0).getPublicKey().getAlgorithm());
    } catch (GeneralSecurityException e) {
      throw PemFile.wrong(
          CERTIFICATE,
          files.certificate().get(),
          "is not accepted by the CA in "
              + files.authorities()
              + ", or not for clients (TLS Web Client Authentication): "
              + e.getMessage());
    }
  }

  private static void checkServer(
      Path file, List<X509Certificate> chain, X509ExtendedTrustManager trust) {
    try {
      // UNKNOWN is the key exchange of every TLS 1.3 handshake.
      trust.checkServerTrusted(chain.toArray(X509Certificate[]::new), "UNKNOWN");
    } catch (GeneralSecurityException e) {
      throw PemFile.wrong(
          CERTIFICATE,
          file,
          "is not valid for a server; a master needs extendedKeyUsage = serverAuth,clientAuth: "
              + e.getMessage());
    }
  }

  /** When the first of the chain expires; null without a certificate. */
  Instant expires() {
    return chain.stream()
        .map(certificate -> certificate.getNotAfter().toInstant())
        .min(Instant::compareTo)
        .orElse(null);
  }
}
