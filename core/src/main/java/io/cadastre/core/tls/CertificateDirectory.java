package io.cadastre.core.tls;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.file.PendingFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The CA of a cluster, in {@code ca.pem} and {@code ca-key.pem}, and one folder for each master and
 * user with what he needs: {@code certificate.pem}, {@code key.pem}, {@code ca.pem}. A user also
 * gets key and certificate as a PKCS#12 file, which is the form that browsers import.
 */
public final class CertificateDirectory {
  /** In a user's folder: key and certificate as PKCS#12. */
  public static final String BROWSER_FILE = "browser.p12";

  /** In a user's folder: the password of {@link #BROWSER_FILE}. */
  public static final String BROWSER_PASSWORD_FILE = "browser.password";

  /** The CA that signs; while another one takes its place there is {@link CaRotation}. */
  static final String AUTHORITY = "ca";

  private static final String TRUSTED = "ca.pem";
  private static final String CERTIFICATE = "certificate.pem";
  private static final String KEY = "key.pem";

  /** Of a CA; what it signs lives as long as its maker says. */
  private static final Duration AUTHORITY_LIFE = Duration.ofDays(3_650);

  private final Path directory;
  private final CertificateMaker maker;

  private CertificateDirectory(Path directory, CertificateMaker maker) {
    this.directory = directory;
    this.maker = maker;
  }

  /**
   * With a new CA.
   *
   * @throws MetadataException ALREADY_EXISTS if the directory holds a CA or certificates
   */
  public static CertificateDirectory create(Path directory, String name) {
    if (Files.exists(keyFile(directory, AUTHORITY))) {
      throw new MetadataException(
          ErrorCode.ALREADY_EXISTS,
          directory
              + " already contains a CA, which is never overwritten; run `cadastre security renew`"
              + " to issue new certificates with it");
    }
    if (Files.exists(file(directory, AUTHORITY))) {
      throw new MetadataException(
          ErrorCode.ALREADY_EXISTS,
          file(directory, AUTHORITY)
              + " already exists, and is never overwritten; move it away, or choose another directory");
    }
    List<Path> issued = Files.isDirectory(directory) ? folders(directory) : List.of();
    if (!issued.isEmpty()) {
      throw new MetadataException(
          ErrorCode.ALREADY_EXISTS,
          issued.get(0)
              + " holds a certificate of another CA, which a new CA could overwrite; move it away,"
              + " or choose another directory");
    }
    return writing(
        directory,
        () -> {
          CertificateMaker maker = CertificateMaker.create(name, AUTHORITY_LIFE);
          Files.createDirectories(directory);
          Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
          save(directory, AUTHORITY, maker.authority());
          return new CertificateDirectory(directory, maker);
        });
  }

  /**
   * With the CA that is there.
   *
   * @throws MetadataException INVALID_ARGUMENT if there is none
   */
  public static CertificateDirectory open(Path directory) {
    if (!Files.exists(keyFile(directory, AUTHORITY))) {
      throw MetadataException.invalid(
          "directory", directory + " contains no CA; run `cadastre security init` to create one");
    }
    return new CertificateDirectory(directory, authority(directory, AUTHORITY));
  }

  static Path file(Path directory, String authority) {
    return directory.resolve(authority + ".pem");
  }

  static Path keyFile(Path directory, String authority) {
    return directory.resolve(authority + "-key.pem");
  }

  /** A CA of this name that is in the directory. */
  static CertificateMaker authority(Path directory, String name) {
    Path file = file(directory, name);
    Path key = keyFile(directory, name);
    return CertificateMaker.of(
        new CertificateMaker.Issued(
            PemFile.certificates("directory", file, PemFile.read("directory", file)).get(0),
            PemFile.key("directory", key, PemFile.read("directory", key))));
  }

  static void save(Path directory, String name, CertificateMaker.Issued authority)
      throws GeneralSecurityException, IOException {
    write(
        new Output(keyFile(directory, name), authority.keyPem()),
        new Output(file(directory, name), authority.certificatePem()));
  }

  /** Makes or renews what a master needs. */
  public TlsFiles master(String name, List<String> hosts, Duration life) {
    return issue(directory.resolve(name), () -> maker.master(name, hosts, life));
  }

  /** Makes or renews what a user needs. */
  public TlsFiles user(String name, List<String> groups, Duration life) {
    // Such as hdfs/host@REALM: a name may look like a path.
    String folder = "user-" + name.replace("%", "%25").replace("/", "%2F");
    return issue(directory.resolve(folder), () -> maker.user(name, groups, life));
  }

  /** New certificates, with new keys, for all who have one. */
  public List<TlsFiles> renew(Duration life) {
    return folders().stream().map(folder -> renewed(folder, life)).toList();
  }

  private TlsFiles renewed(Path folder, Duration life) {
    X509Certificate old = certificate(folder);
    List<String> hosts = CertificateHosts.of(old);
    CertificateUser user = CertificateUser.of(old);
    return hosts.isEmpty()
        ? issue(folder, () -> maker.user(user.user(), user.groups(), life))
        : issue(folder, () -> maker.master(user.user(), hosts, life));
  }

  /** The same for those whose certificate is not of this CA. */
  void renewOthers(Duration life) {
    folders().stream()
        .filter(folder -> !hasSigned(certificate(folder)))
        .forEach(folder -> renewed(folder, life));
  }

  int masters() {
    return (int)
        folders().stream()
            .filter(folder -> !CertificateHosts.of(certificate(folder)).isEmpty())
            .count();
  }

  boolean hasSigned(X509Certificate certificate) {
    return certificate
        .getIssuerX500Principal()
        .equals(maker.authority().certificate().getSubjectX500Principal());
  }

  /** Somebody of this CA, whose files are gone again. */
  ReloadingTls witness() {
    return writing(
        directory,
        () -> {
          Path folder = Files.createTempDirectory(directory, ".witness");
          CertificateMaker.Issued made = maker.user("witness", List.of(), Duration.ofHours(1));
          List<Path> files =
              List.of(folder.resolve(CERTIFICATE), folder.resolve(KEY), folder.resolve(TRUSTED));
          try {
            write(
                new Output(files.get(0), made.certificatePem()),
                new Output(files.get(1), made.keyPem()),
                new Output(files.get(2), maker.authority().certificatePem()));
            return new ReloadingTls(
                new TlsFiles(Optional.of(files.get(0)), Optional.of(files.get(1)), files.get(2)));
          } finally {
            for (Path file : files) {
              Files.deleteIfExists(file);
            }
            Files.delete(folder);
          }
        });
  }

  private static X509Certificate certificate(Path folder) {
    Path file = folder.resolve(CERTIFICATE);
    return PemFile.certificates("directory", file, PemFile.read("directory", file)).get(0);
  }

  /** As the CA of this name. */
  CertificateDirectory as(String authority) {
    return new CertificateDirectory(directory, authority(directory, authority));
  }

  /** Writes anew for everybody whom to believe. */
  void tellTrusted() {
    for (Path folder : folders()) {
      writing(
          folder,
          () -> {
            write(new Output(folder.resolve(TRUSTED), trusted()));
            return null;
          });
    }
  }

  /** The CA, and the one that takes its place, if there is one. */
  private String trusted() throws IOException {
    Path next = file(directory, CaRotation.NEXT);
    String own = Files.readString(file(directory, AUTHORITY));
    return Files.exists(next) ? own + Files.readString(next) : own;
  }

  private List<Path> folders() {
    return folders(directory);
  }

  private static List<Path> folders(Path directory) {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.filter(path -> Files.exists(path.resolve(CERTIFICATE))).sorted().toList();
    } catch (IOException e) {
      throw failed(directory, e);
    }
  }

  interface Making<T> {
    T run() throws GeneralSecurityException, IOException;
  }

  private TlsFiles issue(Path folder, Making<CertificateMaker.Issued> making) {
    return writing(
        folder,
        () -> {
          CertificateMaker.Issued made = making.run();
          Files.createDirectories(folder);
          write(
              new Output(folder.resolve(KEY), made.keyPem()),
              new Output(folder.resolve(CERTIFICATE), made.certificatePem()),
              new Output(folder.resolve(TRUSTED), trusted()));
          if (CertificateHosts.of(made.certificate()).isEmpty()) {
            writeForBrowser(folder, made);
          }
          return new TlsFiles(
              Optional.of(folder.resolve(CERTIFICATE)),
              Optional.of(folder.resolve(KEY)),
              folder.resolve(TRUSTED));
        });
  }

  /** Some certificate stores refuse a PKCS#12 file without a password. */
  private static void writeForBrowser(Path folder, CertificateMaker.Issued made)
      throws GeneralSecurityException, IOException {
    byte[] random = new byte[16];
    new SecureRandom().nextBytes(random);
    String password = HexFormat.of().formatHex(random);
    write(
        new Output(folder.resolve(BROWSER_PASSWORD_FILE), password + "\n"),
        new Output(folder.resolve(BROWSER_FILE), made.pkcs12(password)));
  }

  static <T> T writing(Path where, Making<T> making) {
    try {
      return making.run();
    } catch (IOException e) {
      throw failed(where, e);
    } catch (GeneralSecurityException e) {
      throw new MetadataException(
          ErrorCode.INTERNAL, "Cannot create a certificate: " + e.getMessage(), e);
    }
  }

  private static MetadataException failed(Path where, IOException e) {
    return MetadataException.invalid("directory", where + " cannot be used: " + e);
  }

  private record Output(Path file, ByteBuffer contents) {
    Output(Path file, byte[] contents) {
      this(file, ByteBuffer.wrap(contents));
    }

    Output(Path file, String text) {
      this(file, text.getBytes(StandardCharsets.UTF_8));
    }
  }

  /**
   * Writes all files before it replaces any, so that a full disk cannot separate a key from its
   * certificate.
   */
  private static void write(Output... outputs) throws IOException {
    List<PendingFile> files = new ArrayList<>();
    try {
      for (Output output : outputs) {
        PendingFile file =
            PendingFile.beside(output.file(), PendingFile.LOGGED, PendingFile.Option.PRIVATE);
        files.add(file);
        file.write(output.contents().array()).seal();
      }
      for (PendingFile file : files) {
        file.publish();
      }
    } finally {
      for (PendingFile file : files) {
        file.close();
      }
    }
  }
}
