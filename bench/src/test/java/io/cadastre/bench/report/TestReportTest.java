package io.cadastre.bench.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TestReportTest {
  @Test
  void namesTheSlowestClassesAndWhyEachTestWasSkipped(@TempDir Path checkout) throws Exception {
    Files.writeString(
        Files.createDirectories(checkout.resolve("core/target/surefire-reports"))
            .resolve("TEST-a.Quick.xml"),
        """
        <testsuite name="a.Quick" time="0.25">
          <testcase name="runs" classname="a.Quick"/>
          <testcase name="off" classname="a.Quick"><skipped message="System property [x] does not exist"/></testcase>
        </testsuite>\
        """);
    Files.writeString(
        Files.createDirectories(checkout.resolve("ufs/s3/target/surefire-reports"))
            .resolve("TEST-b.Slow.xml"),
        """
        <testsuite name="b.Slow" time="1,200.5">
          <testcase name="a" classname="b.Slow"><skipped message="Slow: starts HDFS"/></testcase>
          <testcase name="b" classname="b.Slow"><skipped message="Slow: starts HDFS"/></testcase>
          <testcase name="browses" classname="b.Slow">
            <skipped>org.opentest4j.TestAbortedException: Assumption failed: chromium is not installed
              at b.Slow.browses</skipped>
          </testcase>
        </testsuite>\
        """);

    assertThat(TestReport.of(checkout))
        .isEqualTo(
            """

            == Slowest test classes
              1200.5 s  b.Slow
                 0.3 s  a.Quick

            == Skipped tests
              Assumption failed: chromium is not installed
                  Slow.browses
              Slow: starts HDFS
                  Slow (2)
              System property [x] does not exist
                  Quick.off
            """);
  }
}
