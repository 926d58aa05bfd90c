package io.cadastre.core.testing;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.platform.launcher.EngineFilter;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.MethodFilter;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;
import org.junit.platform.reporting.legacy.xml.LegacyXmlReportGeneratingListener;

/**
 * Runs the test classes of one module for {@code scripts/test}, which starts several workers for a
 * large module. Unlike Surefire, a worker does not wait for the tests of other modules.
 *
 * <p>The queue is a directory whose file {@code classes} has one class on each line, or {@code
 * CLASS#METHOD} for the tests of that name. A worker claims a class by creating a directory of that
 * name. When the class has ended, the worker writes the numbers of passed, failed and skipped tests
 * into the file {@code result} there, and any errors into {@code failures}.
 */
public final class QueueWorker {
  private final Path queue;
  private final Path reports;
  private final PrintStream console;

  QueueWorker(Path queue, Path reports, PrintStream console) {
    this.queue = queue;
    this.reports = reports;
    this.console = console;
  }

  /** The arguments are the queue, and the directory for the reports and the output of tests. */
  public static void main(String[] arguments) {
    PrintStream console = System.out;
    int status = 1;
    try {
      Path reports = Files.createDirectories(Path.of(arguments[1]));
      Path log = reports.resolve("worker-" + ProcessHandle.current().pid() + ".log");
      System.setOut(
          new PrintStream(new FileOutputStream(log.toFile()), true, StandardCharsets.UTF_8));
      System.setErr(System.out);
      new QueueWorker(Path.of(arguments[0]), reports, console).drain();
      status = 0;
    } catch (Throwable e) {
      e.printStackTrace(console);
    } finally {
      // Tests may leave threads behind.
      System.exit(status);
    }
  }

  void drain() throws IOException {
    // Fixtures that several classes share belong to the session.
    try (LauncherSession session = LauncherFactory.openSession()) {
      for (String name : Files.readAllLines(queue.resolve("classes"))) {
        if (claim(name)) {
          try {
            String result = run(session.getLauncher(), name);
            Files.writeString(queue.resolve(name).resolve("result"), result + "\n");
          } catch (OutOfMemoryError | IOException | RuntimeException e) {
            // JUnit does not report these. The summary at the end of a run must name the cause.
            Files.writeString(queue.resolve(name).resolve("failures"), "    => " + e + "\n");
            throw e;
          }
        }
      }
    }
  }

  private boolean claim(String name) throws IOException {
    try {
      Files.createDirectory(queue.resolve(name));
      return true;
    } catch (FileAlreadyExistsException claimedByAnother) {
      return false;
    }
  }

  private String run(Launcher launcher, String name) throws IOException {
    String[] parts = name.split("#", 2);
    LauncherDiscoveryRequestBuilder request =
        LauncherDiscoveryRequestBuilder.request().selectors(selectClass(parts[0]));
    if (parts.length > 1) {
      request.filters(MethodFilter.includeMethodNamePatterns(".*#" + Pattern.quote(parts[1])));
    }
    if (Tool.HIDDEN) {
      // ArchUnit's engine knows no conditions, so it would repeat its rules.
      request.filters(EngineFilter.includeEngines("junit-jupiter"));
    }
    TestPlan plan = launcher.discover(request.build());
    if (!plan.containsTests()) {
      return "0 0 0";
    }
    System.out.println("== " + name);
    Duration before = cpuTime();
    SummaryGeneratingListener listener = new SummaryGeneratingListener();
    launcher.execute(
        plan,
        listener,
        new LegacyXmlReportGeneratingListener(queue.resolve(name), new PrintWriter(console, true)));
    keepReports(name);

    TestExecutionSummary summary = listener.getSummary();
    long passed = summary.getTestsSucceededCount();
    long failed = summary.getTotalFailureCount();
    long skipped = summary.getTestsSkippedCount() + summary.getTestsAbortedCount();
    if (passed + failed > 0) {
      console.printf(
          Locale.ROOT,
          "%-6s %5.1f s (CPU %5.1f s) %4d passed  %s%n",
          failed == 0 ? "ok" : "FAILED",
          (summary.getTimeFinished() - summary.getTimeStarted()) / 1e3,
          cpuTime().minus(before).toMillis() / 1e3,
          passed,
          name);
    }
    summary.printFailuresTo(new PrintWriter(console, true));
    if (failed > 0) {
      try (PrintWriter file =
          new PrintWriter(Files.newBufferedWriter(queue.resolve(name).resolve("failures")))) {
        summary.printFailuresTo(file, 2);
      }
    }
    return passed + " " + failed + " " + skipped;
  }

  /** JUnit writes a report for each engine, also for one without tests. */
  private void keepReports(String name) throws IOException {
    try (Stream<Path> files = Files.list(queue.resolve(name))) {
      for (Path file : files.toList()) {
        if (Files.readString(file).contains("<testcase ")) {
          Files.move(
              file,
              reports.resolve(
                  "TEST-"
                      + name
                      + "-"
                      + file.getFileName().toString().substring("TEST-".length())));
        }
      }
    }
  }

  private static Duration cpuTime() {
    return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
  }
}
