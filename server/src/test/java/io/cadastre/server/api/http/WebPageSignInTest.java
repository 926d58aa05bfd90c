package io.cadastre.server.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.testing.Needs;
import io.cadastre.core.testing.Tool;
import io.cadastre.core.tls.CertificateMaker;
import io.cadastre.server.badinput.Shell;
import io.cadastre.server.testing.TestMaster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The web page of a master that has TLS and requires authentication. */
@Timeout(300)
@Needs({Tool.CHROMIUM, Tool.AXE_CORE})
class WebPageSignInTest {
  private static final Duration LIFE = Duration.ofDays(365);

  @TempDir Path directory;

  @Test
  void aTokenSignsInOverTlsAndARejectedOneIsReportedOnce() throws Exception {
    CertificateMaker authority = CertificateMaker.create("ca", LIFE);
    CertificateMaker.Issued own = authority.master("m1", List.of("127.0.0.1"), LIFE);
    byte[] keyHash =
        MessageDigest.getInstance("SHA-256").digest(own.certificate().getPublicKey().getEncoded());
    String trust =
        "--ignore-certificate-errors-spki-list=" + Base64.getEncoder().encodeToString(keyHash);
    try (TestMaster master =
            TestMaster.in(directory.resolve("master"))
                .withHttp()
                .with(tls("master", own, authority))
                .with("cadastre.security.authentication", "certificate, token")
                .start();
        Chromium browser =
            new Chromium("https://" + master.httpAddress().getAuthority() + "/", trust)) {
      browser.waitFor("document.getElementById('identity').open");
      PageChecks.assertUsable(browser);

      PageChecks.signIn(browser, "cad_ключ");
      browser.waitFor("document.getElementById('identity').open");
      browser.press("Escape");
      assertThat(browser.text("main")).contains("UNAUTHENTICATED");
      assertThat(browser.text("#who")).isEqualTo("Sign in");
      assertThat(
              browser.value(
                  "new Promise(resume => setTimeout(resume, 3500))"
                      + ".then(() => document.querySelector('dialog[open], #outage:not([hidden])') === null)"))
          .as("after two of the page's periods")
          .isEqualTo(true);

      PageChecks.signIn(browser, token(master, authority));
      browser.waitForText("h1", "No store is mounted");
      browser.waitForText("#who", "Signed in as ann");
      browser.click("#who", "Signed in as ann");
      assertThat(browser.value("document.querySelector('#identity input').value")).isEqualTo("");
      browser.press("Escape");
      browser.click("header a", "Loads");
      browser.waitForText("main", "You see only the tasks of the user 'ann'");
    }
  }

  private String token(TestMaster master, CertificateMaker authority) throws Exception {
    String settings =
        tls("admin", authority.user("admin", List.of(), LIFE), authority).entrySet().stream()
            .map(setting -> setting + "\n")
            .collect(Collectors.joining());
    return new Shell(directory, master.address(), Path.of(write("admin.properties", settings)))
        .run("security", "token", "create", "--user", "ann")
        .succeeds()
        .out()
        .strip();
  }

  private Map<String, String> tls(
      String name, CertificateMaker.Issued issued, CertificateMaker authority) throws Exception {
    return Map.of(
        "cadastre.tls.ca", write(name + ".ca", authority.authority().certificatePem()),
        "cadastre.tls.certificate", write(name + ".crt", issued.certificatePem()),
        "cadastre.tls.key", write(name + ".key", issued.keyPem()));
  }

  private String write(String name, String text) throws IOException {
    Path file = Files.writeString(directory.resolve(name), text);
    return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"))
        .toString();
  }
}
