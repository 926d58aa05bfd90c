package io.cadastre.core.tls;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1IA5String;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.DERUTF8String;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/**
 * Makes the certificates of a cluster: a CA, and what it signs. Keys are elliptic, on P-256. It
 * needs Bouncy Castle, which is optional for the users of this module.
 */
public final class CertificateMaker {
  /** For hosts whose clocks differ. */
  private static final Duration EARLIER = Duration.ofMinutes(5);

  /** A certificate and its key. */
  public record Issued(X509Certificate certificate, PrivateKey key) {
    public String certificatePem() throws GeneralSecurityException {
      return pem("CERTIFICATE", certificate.getEncoded());
    }

    public String keyPem() {
      return pem("PRIVATE KEY", key.getEncoded());
    }

    byte[] pkcs12(String password) throws GeneralSecurityException, IOException {
      KeyStore store = KeyStore.getInstance("PKCS12");
      store.load(null, null);
      store.setKeyEntry(
          "cadastre " + CertificateUser.of(certificate).user(),
          key,
          password.toCharArray(),
          new X509Certificate[] {certificate});
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      store.store(out, password.toCharArray());
      return out.toByteArray();
    }
  }

  private final Issued authority;

  private CertificateMaker(Issued authority) {
    this.authority = authority;
  }

  /** With this CA. */
  public static CertificateMaker of(Issued authority) {
    return new CertificateMaker(authority);
  }

  /** With a new CA. */
  public static CertificateMaker create(String name, Duration life)
      throws GeneralSecurityException {
    KeyPair keys = keys();
    X500Name subject = name(name, List.of());
    X509v3CertificateBuilder certificate = unsigned(subject, subject, keys.getPublic(), life);
    extend(certificate, Extension.basicConstraints, true, new BasicConstraints(true));
    extend(
        certificate,
        Extension.keyUsage,
        true,
        new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
    return new CertificateMaker(sign(certificate, keys, keys));
  }

  public Issued authority() {
    return authority;
  }

  /** Of a master: for its host, as server and as client. */
  public Issued master(String name, List<String> hosts, Duration life)
      throws GeneralSecurityException {
    List<GeneralName> names = new ArrayList<>();
    for (String host : hosts) {
      names.add(host(host));
    }
    return issue(
        name(name, List.of()),
        names,
        life,
        KeyPurposeId.id_kp_serverAuth,
        KeyPurposeId.id_kp_clientAuth);
  }

  /** Of somebody who calls: CN is the user, each O a group. */
  public Issued user(String user, List<String> groups, Duration life)
      throws GeneralSecurityException {
    return issue(name(user, groups), List.of(), life, KeyPurposeId.id_kp_clientAuth);
  }

  private Issued issue(
      X500Name subject, List<GeneralName> hosts, Duration life, KeyPurposeId... purposes)
      throws GeneralSecurityException {
    KeyPair keys = keys();
    X509Certificate ca = authority.certificate();
    X500Name issuer = X500Name.getInstance(ca.getSubjectX500Principal().getEncoded());
    X509v3CertificateBuilder certificate =
        unsigned(issuer, subject, keys.getPublic(), withinAuthority(life));
    if (!hosts.isEmpty()) {
      extend(
          certificate,
          Extension.subjectAlternativeName,
          false,
          new GeneralNames(hosts.toArray(GeneralName[]::new)));
    }
    extend(certificate, Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes));
    extend(certificate, Extension.basicConstraints, true, new BasicConstraints(false));
    extend(certificate, Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature));
    return sign(certificate, keys, new KeyPair(ca.getPublicKey(), authority.key()));
  }

  /** Nobody believes a certificate any more once its CA has expired: then it expires, too. */
  private Duration withinAuthority(Duration life) {
    Duration left =
        Duration.between(Instant.now(), authority.certificate().getNotAfter().toInstant());
    return life.compareTo(left) < 0 ? life : left;
  }

  private static KeyPair keys() throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(new ECGenParameterSpec("secp256r1"));
    return generator.generateKeyPair();
  }

  private static X509v3CertificateBuilder unsigned(
      X500Name issuer, X500Name subject, PublicKey key, Duration life) {
    Instant now = Instant.now();
    BigInteger serial = new BigInteger(127, new SecureRandom()).add(BigInteger.ONE);
    return new JcaX509v3CertificateBuilder(
        issuer, serial, Date.from(now.minus(EARLIER)), Date.from(now.plus(life)), subject, key);
  }

  private static void extend(
      X509v3CertificateBuilder certificate,
      ASN1ObjectIdentifier id,
      boolean critical,
      ASN1Encodable value)
      throws GeneralSecurityException {
    try {
      certificate.addExtension(id, critical, value);
    } catch (IOException e) {
      throw new GeneralSecurityException(e.getMessage(), e);
    }
  }

  private static Issued sign(X509v3CertificateBuilder certificate, KeyPair subject, KeyPair issuer)
      throws GeneralSecurityException {
    extend(
        certificate,
        Extension.subjectKeyIdentifier,
        false,
        new SubjectKeyIdentifier(keyId(subject.getPublic())));
    extend(
        certificate,
        Extension.authorityKeyIdentifier,
        false,
        new AuthorityKeyIdentifier(keyId(issuer.getPublic())));
    try {
      ContentSigner signer =
          new JcaContentSignerBuilder("SHA256withECDSA").build(issuer.getPrivate());
      return new Issued(
          new JcaX509CertificateConverter().getCertificate(certificate.build(signer)),
          subject.getPrivate());
    } catch (OperatorCreationException e) {
      throw new GeneralSecurityException(e.getMessage(), e);
    }
  }

  /** Existing CAs have this identifier, and what they sign must name it. */
  private static byte[] keyId(PublicKey key) throws GeneralSecurityException {
    return Arrays.copyOf(MessageDigest.getInstance("SHA-256").digest(key.getEncoded()), 20);
  }

  /** The builder would take a string that starts with # for hexadecimal DER. */
  private static X500Name name(String common, List<String> organizations) {
    X500NameBuilder name = new X500NameBuilder();
    organizations.forEach(organization -> name.addRDN(BCStyle.O, new DERUTF8String(organization)));
    return name.addRDN(BCStyle.CN, new DERUTF8String(common)).build();
  }

  private static GeneralName host(String host) throws GeneralSecurityException {
    if (!CertificateHosts.isAddress(host)) {
      // Bouncy Castle would keep the low byte of each character, which names another host.
      if (!ASN1IA5String.isIA5String(host)) {
        throw new GeneralSecurityException("the host name '" + host + "' is not ASCII");
      }
      return new GeneralName(GeneralName.dNSName, host);
    }
    try {
      return new GeneralName(
          GeneralName.iPAddress, new DEROctetString(InetAddress.getByName(host).getAddress()));
    } catch (UnknownHostException e) {
      throw new GeneralSecurityException("'" + host + "' is not a valid address", e);
    }
  }

  private static String pem(String type, byte[] content) {
    String text = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
    return "-----BEGIN " + type + "-----\n" + text + "\n-----END " + type + "-----\n";
  }
}
