package io.cadastre.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.testing.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Product code gets its threads from `Threads`, so that no thread dies without a log entry. The
 * Hadoop client is exempt, because it depends on no other module.
 */
class ThreadRulesTest {
  private static final Pattern PRODUCT =
      Pattern.compile(
          "\\.\\./(core|journal|server|client|cli|gateway|ufs/(?!testing/)\\w+)/src/main/.*\\.java");

  private static final Pattern FORBIDDEN =
      Pattern.compile(
          String.join(
              "|",
              "new Thread\\(|\\bThread::new|extends Thread\\b",
              "java\\.util\\.Timer\\b|new ForkJoinPool\\(|newWorkStealingPool|defaultThreadFactory",
              "new ScheduledThreadPoolExecutor\\(|Executors\\.new\\w*Scheduled\\w*",
              // A pool whose statement names no factory.
              "(new ThreadPoolExecutor|Executors\\.new\\w+)\\((?![^;]*(Threads\\.|ThreadFactory))"));

  private static List<String> violations(String source) {
    return FORBIDDEN.matcher(source).results().map(MatchResult::group).toList();
  }

  @Test
  void productCodeCreatesThreadsOnlyThroughThreads() throws IOException {
    List<Path> sources;
    try (Stream<Path> files = Checkout.files()) {
      sources =
          files
              .filter(file -> PRODUCT.matcher(file.toString()).matches())
              .filter(file -> !file.endsWith("core/thread/Threads.java"))
              .toList();
    }
    List<String> found = new ArrayList<>();
    for (Path file : sources) {
      violations(Files.readString(file)).forEach(text -> found.add(file + ": " + text));
    }

    assertThat(sources).hasSizeGreaterThan(500);
    assertThat(found).as("Use a method of io.cadastre.core.thread.Threads instead").isEmpty();
  }

  @Test
  void aPoolNeedsAFactoryAndASchedulerMustComeFromThreads() {
    assertThat(violations("a = Executors.newCachedThreadPool(); Threads.named(b);")).hasSize(1);
    assertThat(violations("a = Executors.newScheduledThreadPool(1, Threads.named(b));")).hasSize(1);
    assertThat(violations("a = Executors.newCachedThreadPool(\nThreads.named(b));")).isEmpty();
  }
}
