package io.cadastre.ufs.hdfs;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Hadoop enables Kerberos for a whole JVM, so this test starts one of its own. */
class KerberosTicketTest {
  /**
   * Covers a missing keytab, {@code krb5.conf} or realm, a principal that is not in the keytab, or
   * an outdated key. The error names the file and the remedy. Nothing is mounted, and other mounts
   * keep working. The exit code is 4.
   */
  @Test
  @Tag("bad-input:hdfs.kerberos")
  void aMountWorksAfterFailedOnesAndOutlivesItsTicket(@TempDir Path directory) throws Exception {
    TestCluster simple = TestCluster.shared();
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                KerberosMount.class.getName(),
                directory.toString(),
                "hdfs://" + simple.authority() + simple.newRoot())
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
    assertThat(output)
        .contains("outlived a ticket\n")
        .endsWith("outlived a ticket while impersonating\n");
  }
}
