package io.cadastre.core.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class QueueWorkerTest {
  @TempDir private Path queue;
  @TempDir private Path reports;

  /** No test run selects a static nested class by itself. */
  static class Mixed {
    @Test
    void passes() {}

    @Test
    void fails() {
      fail("as intended");
    }

    @Test
    void isSkipped() {
      abort("as intended");
    }
  }

  static class BrokenTearDown {
    @AfterAll
    static void stop() {
      throw new IllegalStateException("in the tear-down");
    }

    @Test
    void passes() {}
  }

  static class UndeclaredTool {
    @Test
    void usesIt() {
      Tool.JQ.path();
    }
  }

  static class FullHeap {
    @Test
    void allocates() {
      throw new OutOfMemoryError("as intended");
    }
  }

  private String drain(Class<?>... classes) throws IOException {
    return drain(Stream.of(classes).map(Class::getName).toList());
  }

  private String drain(List<String> lines) throws IOException {
    Files.write(queue.resolve("classes"), lines);
    ByteArrayOutputStream console = new ByteArrayOutputStream();
    new QueueWorker(queue, reports, new PrintStream(console, true, StandardCharsets.UTF_8)).drain();
    return console.toString(StandardCharsets.UTF_8);
  }

  private Path result(Class<?> test) {
    return queue.resolve(test.getName()).resolve("result");
  }

  @Test
  void countsEachOutcomeAndContinuesAfterAFailure() throws IOException {
    assertThat(drain(Mixed.class, BrokenTearDown.class))
        .contains("as intended", "in the tear-down");

    assertThat(result(Mixed.class)).hasContent("1 1 1");
    assertThat(result(BrokenTearDown.class)).hasContent("1 1 0");
    assertThat(reports.toFile().list()).hasSize(2);
  }

  @Test
  void recordsTheErrorThatEndsAWorker() {
    assertThatThrownBy(() -> drain(FullHeap.class)).isInstanceOf(OutOfMemoryError.class);

    assertThat(result(FullHeap.class)).doesNotExist();
    assertThat(result(FullHeap.class).resolveSibling("failures"))
        .content()
        .contains("OutOfMemoryError: as intended");
  }

  @Test
  void runsOnlyTheNamedMethod() throws IOException {
    String line = Mixed.class.getName() + "#passes";

    drain(List.of(line));

    assertThat(queue.resolve(line).resolve("result")).hasContent("1 0 0");
  }

  @Test
  void leavesAClassThatAnotherWorkerHasClaimed() throws IOException {
    Files.createDirectory(queue.resolve(Mixed.class.getName()));

    assertThat(drain(Mixed.class)).isEmpty();
    assertThat(result(Mixed.class)).doesNotExist();
  }

  @Test
  void aTestThatUsesAnUndeclaredToolFails() throws IOException {
    assertThat(drain(UndeclaredTool.class)).contains("FAILED", "@Needs(Tool.JQ)");
  }
}
