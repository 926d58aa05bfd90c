package io.cadastre.server.api.diagnostics;

import io.cadastre.core.secret.Redactor;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.RuntimeMXBean;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import javax.management.JMException;
import javax.management.ObjectName;

/**
 * Describes the JVM. Arguments and variables can hold secrets under any name, so only values on an
 * allowlist are shown. Stateless.
 */
final class ProcessFacts {
  private static final Set<String> PUBLIC_VARIABLES =
      Set.of(
          "AWS_DEFAULT_REGION",
          "AWS_REGION",
          "CADASTRE_CONF",
          "CADASTRE_HOME",
          "CADASTRE_LOGS_DIR",
          "CADASTRE_MASTER_MEMORY",
          "HADOOP_CONF_DIR",
          "JAVA_HOME",
          "LANG",
          "LC_ALL",
          "TZ");

  private static final Pattern PUBLIC_ARGUMENT =
      Pattern.compile(
          "-X[a-z]+\\d*[kmgKMG]?|-X(log|share):.*|-XX:[+-]\\w+|-XX:\\w+=[\\d.]+[kmgKMG]?"
              + "|-D(cadastre\\.(home|memory|node|logs\\.\\w+)|file\\.encoding|sun\\.jnu\\.encoding"
              + "|java\\.io\\.tmpdir|log4j2\\.configurationFile|user\\.timezone)=.*");

  /** An argument's name, or the jar of an agent. */
  private static final Pattern ARGUMENT_NAME = Pattern.compile("-[^=\\s]*");

  private ProcessFacts() {}

  /** As {@code jcmd PID Thread.print}, which also reports deadlocks. */
  static String threadDump() throws IOException {
    try {
      // Without -l, which pauses the JVM to search the whole heap, and could cause an election.
      return (String)
          ManagementFactory.getPlatformMBeanServer()
              .invoke(
                  new ObjectName("com.sun.management:type=DiagnosticCommand"),
                  "threadPrint",
                  new Object[] {new String[0]},
                  new String[] {String[].class.getName()});
    } catch (JMException e) {
      throw new IOException("this JVM does not support Thread.print", e);
    }
  }

  /** Versions, times, JVM arguments and the environment. */
  static List<String> lines(String version) {
    RuntimeMXBean jvm = ManagementFactory.getRuntimeMXBean();
    List<String> lines = new ArrayList<>();
    lines.add("version: " + version);
    lines.add("java: " + jvm.getVmName() + " " + Runtime.version());
    lines.add(
        "system: %s %s %s"
            .formatted(
                System.getProperty("os.name"),
                System.getProperty("os.version"),
                System.getProperty("os.arch")));
    lines.add("pid: " + ProcessHandle.current().pid());
    lines.add("started: " + Instant.ofEpochMilli(jvm.getStartTime()));
    lines.add("clock: " + Instant.now());
    lines.add(
        "load average: " + ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage());
    lines.add("JVM arguments:");
    jvm.getInputArguments().forEach(argument -> lines.add("  " + argument(argument)));
    lines.add("environment variables:");
    new TreeMap<>(System.getenv())
        .forEach((name, value) -> lines.add("  " + variable(name, value)));
    return lines;
  }

  static String argument(String argument) {
    if (PUBLIC_ARGUMENT.matcher(argument).matches()) {
      return argument;
    }
    String name = argument.split("=", 2)[0];
    if (!ARGUMENT_NAME.matcher(name).matches()) {
      return Redactor.HIDDEN;
    }
    return name.equals(argument) ? name : name + "=" + Redactor.HIDDEN;
  }

  static String variable(String name, String value) {
    return name + "=" + (PUBLIC_VARIABLES.contains(name) ? value : Redactor.HIDDEN);
  }

  /** The environment and the system properties. */
  static List<Map.Entry<String, String>> namedValues() {
    List<Map.Entry<String, String>> values = new ArrayList<>(System.getenv().entrySet());
    for (String name : System.getProperties().stringPropertyNames()) {
      values.add(Map.entry(name, System.getProperty(name, "")));
    }
    return values;
  }
}
