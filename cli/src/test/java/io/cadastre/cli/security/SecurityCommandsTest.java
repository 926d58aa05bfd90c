package io.cadastre.cli.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.cli.CliRunner;
import io.cadastre.core.tls.CertificateHosts;
import io.cadastre.core.tls.CertificateUser;
import io.cadastre.core.tls.ReloadingTls;
import io.cadastre.core.tls.TlsFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Certificates from the command line, as masters and clients then read them. */
class SecurityCommandsTest {
  private static final String MEMBERS =
      "-Dcadastre.cluster.members=m1=a.example:1:2:3,m2=10.0.0.2:1:2:3";

  @TempDir private Path directory;

  private CliRunner.Result run(String... words) {
    return new CliRunner(directory).run(words);
  }

  private Path tls() {
    return directory.resolve("tls");
  }

  private X509Certificate certificate(String who) {
    Path folder = tls().resolve(who);
    TlsFiles files =
        new TlsFiles(
            Optional.of(folder.resolve("certificate.pem")),
            Optional.of(folder.resolve("key.pem")),
            folder.resolve("ca.pem"));
    return new ReloadingTls(files).certificate().orElseThrow();
  }

  @Test
  void everyMasterAndUserGetsWhatHeNeeds() throws Exception {
    CliRunner.Result made = run("security", "init", tls().toString(), MEMBERS);
    assertThat(made.err()).isEmpty();
    assertThat(made.out())
        .contains(
            "Copy " + tls() + "/m1/ to a.example:/etc/cadastre/tls/, and set for master m1",
            "    cadastre.tls.key = /etc/cadastre/tls/key.pem",
            "    cadastre.security.authentication = certificate, token",
            "    cadastre.master.bind.address = 0.0.0.0",
            "User admin must keep " + tls() + "/user-admin/",
            "    cadastre.tls.key = " + tls() + "/user-admin/key.pem");
    assertThat(CertificateHosts.of(certificate("m1"))).contains("a.example", "localhost");
    assertThat(CertificateHosts.of(certificate("m2"))).contains("10.0.0.2");
    assertThat(CertificateUser.of(certificate("user-admin")))
        .isEqualTo(new CertificateUser("admin", List.of("supergroup")));
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(tls())))
        .isEqualTo("rwx------");
    run("security", "user", tls().toString(), "bob", "--groups", "staff,ops", "--ttl", "2 days");
    X509Certificate bob = certificate("user-bob");
    assertThat(CertificateUser.of(bob).groups()).containsExactlyInAnyOrder("staff", "ops");
    X509Certificate before = certificate("m2");
    assertThat(run("security", "renew", tls().toString()).out())
        .contains("Renewed " + tls() + "/m1/", "Renewed " + tls() + "/user-bob/");
    assertThat(certificate("m2").getSerialNumber()).isNotEqualTo(before.getSerialNumber());
    assertThat(CertificateHosts.of(certificate("m2"))).isEqualTo(CertificateHosts.of(before));
    assertThat(CertificateUser.of(certificate("user-bob"))).isEqualTo(CertificateUser.of(bob));
  }

  @Test
  void aUserGetsAFileForTheBrowserThatIsRenewedToo() throws Exception {
    run("security", "init", tls().toString(), MEMBERS);
    assertThat(run("security", "user", tls().toString(), "bob").out())
        .contains(tls() + "/user-bob/browser.p12", "browser.password");
    run("security", "renew", tls().toString());

    Path file = tls().resolve("user-bob/browser.p12");
    char[] password =
        Files.readString(file.resolveSibling("browser.password")).strip().toCharArray();
    KeyStore store = KeyStore.getInstance(file.toFile(), password);
    String alias = store.aliases().nextElement();
    assertThat(store.getCertificate(alias)).isEqualTo(certificate("user-bob"));
    assertThat(store.getKey(alias, password)).isNotNull();
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
    assertThat(tls().resolve("m1/browser.p12")).doesNotExist();
  }

  @Test
  void namesAreWrittenAsPeopleDo() {
    run("security", "init", tls().toString(), MEMBERS);
    run("security", "user", tls().toString(), "hdfs/a.example@CORP", "--groups", "staff, ops,");
    assertThat(CertificateUser.of(certificate("user-hdfs%2Fa.example@CORP")))
        .isEqualTo(new CertificateUser("hdfs/a.example@CORP", List.of("staff", "ops")));
    CliRunner.Result never = run("security", "user", tls().toString(), "bob", "--ttl", "0");
    assertThat(never.err()).contains("--ttl");
    assertThat(never.exit()).isEqualTo(2);
    // No longer than the CA, which lives for ten years.
    run("security", "user", tls().toString(), "bob", "--ttl", "36500d");
    assertThat(certificate("user-bob").getNotAfter())
        .isBefore(Date.from(Instant.now().plus(Duration.ofDays(3_651))));
  }

  /**
   * Covers {@code security init} in a directory that has a CA. The error says "already contains a
   * CA, which is never overwritten". The exit code is 4.
   */
  @Test
  @Tag("bad-input:security.exists")
  void aCaIsNeverOverwritten() throws Exception {
    run("security", "init", tls().toString(), MEMBERS);
    byte[] before = Files.readAllBytes(tls().resolve("ca-key.pem"));
    CliRunner.Result again = run("security", "init", tls().toString(), MEMBERS);
    assertThat(again.err()).contains("already contains a CA, which is never overwritten");
    assertThat(again.exit()).isEqualTo(4);
    assertThat(Files.readAllBytes(tls().resolve("ca-key.pem"))).isEqualTo(before);
  }

  /**
   * Covers {@code security init} without a member list, or {@code security user} without a CA. The
   * error says how to list the masters, or that the directory "contains no CA". The exit code is 2.
   */
  @Test
  @Tag("bad-input:security.nothing")
  void withoutMastersOrACaThereIsNothingToMake() {
    CliRunner.Result masters = run("security", "init", tls().toString());
    assertThat(masters.err()).contains("No masters are configured", "-Dcadastre.cluster.members=");
    assertThat(masters.exit()).isEqualTo(2);
    CliRunner.Result user = run("security", "user", tls().toString(), "bob");
    assertThat(user.err()).contains("contains no CA; run `cadastre security init` to create one");
    assertThat(user.exit()).isEqualTo(2);
    assertThat(tls()).doesNotExist();
  }

  /**
   * Covers {@code security renew --ca} with fewer masters than have certificates. The error gives
   * the number of certificates and the masters that were listed. Nothing changes. The exit code is
   * 2.
   */
  @Test
  @Tag("bad-input:security.masters")
  void aNewCaWaitsForAllMasters() throws Exception {
    run("security", "init", tls().toString(), MEMBERS);
    byte[] before = Files.readAllBytes(tls().resolve("m1/ca.pem"));
    CliRunner.Result one =
        run("security", "renew", tls().toString(), "--ca", "--masters", "127.0.0.1:1");
    assertThat(one.err())
        .contains(
            "has certificates for 2 masters, but this command would wait only for [127.0.0.1:1]");
    assertThat(one.exit()).isEqualTo(2);
    assertThat(Files.readAllBytes(tls().resolve("m1/ca.pem"))).isEqualTo(before);
  }

  /**
   * Covers {@code security master DIR m3} without a host and ports. The error gives the expected
   * form. Nothing is created. The exit code is 2.
   */
  @Test
  @Tag("bad-input:security.master")
  void aMasterThatJoinsIsNamedWithItsHost() {
    run("security", "init", tls().toString(), MEMBERS);

    CliRunner.Result bare = run("security", "master", tls().toString(), "m3");
    assertThat(bare.err()).containsIgnoringCase("name=host:");
    assertThat(bare.exit()).isEqualTo(2);
    assertThat(tls().resolve("m3")).doesNotExist();

    assertThat(run("security", "master", tls().toString(), "m3=c.example:1:2:3").out())
        .contains("Copy " + tls() + "/m3/ to c.example:/etc/cadastre/tls/")
        .contains("cadastre.security keys from a running master")
        .doesNotContain("authentication =");
    assertThat(CertificateHosts.of(certificate("m3"))).contains("c.example");
    assertThat(certificate("m3").getIssuerX500Principal())
        .isEqualTo(certificate("m1").getIssuerX500Principal());
  }

  @Test
  void initKeepsTheCertificateOfACaWhoseKeyIsElsewhere() throws Exception {
    Path trusted = Files.writeString(Files.createDirectory(tls()).resolve("ca.pem"), "theirs");

    assertThat(run("security", "init", tls().toString(), MEMBERS).exit()).isEqualTo(4);
    assertThat(trusted).hasContent("theirs");
  }

  @Test
  void renewalKeepsTheModeThatAnOperatorHasSet() throws Exception {
    run("security", "init", tls().toString(), MEMBERS);
    Path key = tls().resolve("m1/key.pem");
    String old = Files.readString(key);
    Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-r-----"));
    run("security", "renew", tls().toString());
    assertThat(key).content().isNotEqualTo(old);
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(key)))
        .isEqualTo("rw-r-----");
  }

  @Test
  void failedRenewalKeepsTheKeyOfTheOldCertificate() throws Exception {
    run("security", "init", tls().toString(), MEMBERS);
    X509Certificate old = certificate("m1");
    Path trusted = tls().resolve("m1/ca.pem");
    Files.delete(trusted);
    Files.createDirectory(trusted);
    assertThat(run("security", "renew", tls().toString()).exit()).isNotZero();
    Files.copy(tls().resolve("ca.pem"), trusted, StandardCopyOption.REPLACE_EXISTING);
    assertThat(certificate("m1")).isEqualTo(old);
    assertThat(tls().resolve("m1").toFile().list()).hasSize(3);
  }

  @Test
  void initKeepsTheKeysOfAnotherCa() throws Exception {
    Path folder = Files.createDirectories(tls().resolve("m1"));
    Files.writeString(folder.resolve("certificate.pem"), "from the company's CA");
    Files.writeString(folder.resolve("key.pem"), "the only copy");
    assertThat(run("security", "init", tls().toString(), MEMBERS).err()).contains("move it away");
    assertThat(folder.resolve("key.pem")).hasContent("the only copy");
  }
}
