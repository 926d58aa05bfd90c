package io.cadastre.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.config.ClusterMember;
import java.io.StringWriter;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.core.Appender;
import org.apache.logging.log4j.core.Logger;
import org.apache.logging.log4j.core.appender.WriterAppender;
import org.junit.jupiter.api.Test;

class UnknownHostsTest {
  @Test
  void onlyAHostThatStaysUnknownCausesAWarning() {
    StringWriter warnings = new StringWriter();
    Appender appender = WriterAppender.newBuilder().setName("test").setTarget(warnings).build();
    appender.start();
    Logger logger = (Logger) LogManager.getLogger(UnknownHosts.class);
    logger.addAppender(appender);
    logger.setLevel(Level.WARN);
    List<ClusterMember> members =
        List.of(
            new ClusterMember("m1", "late.test", 1, 2, 3),
            new ClusterMember("m2", "missing.test", 1, 2, 3));
    Set<String> lookedUp = new HashSet<>();
    try {
      UnknownHosts.report(
          members, host -> !lookedUp.add(host) && host.equals("late.test"), Duration.ZERO);
    } finally {
      logger.removeAppender(appender);
    }

    assertThat(warnings.toString().lines())
        .singleElement()
        .asString()
        .startsWith("Cannot resolve the host 'missing.test' of m2");
  }
}
