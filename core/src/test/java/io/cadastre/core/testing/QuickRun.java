package io.cadastre.core.testing;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Skips the slow tests in {@code scripts/test --quick}; JUnit finds this extension on the class
 * path. A test class is slow if it refers to a slow library or a {@link Slow} class, directly or
 * through other test code. The references come from the class files, so a new test needs no tag.
 */
public final class QuickRun implements ExecutionCondition {
  private static final Map<String, String> SLOW_LIBRARIES =
      Map.of(
          "java.lang.ProcessBuilder", "starts a process",
          "org.apache.hadoop.hdfs.MiniDFSCluster", "starts HDFS",
          "org.gaul.s3proxy.S3Proxy", "starts s3proxy",
          "org.elasticmq.rest.sqs.SQSRestServer", "starts ElasticMQ");

  /** As it is written in a class file. */
  private static final Pattern CLASS_NAME = Pattern.compile("(io/cadastre|java/lang|org)/[\\w/$]+");

  private static final Pattern TEST_CODE =
      Pattern.compile("(/test-classes|-tests\\.jar!)/io/cadastre/");
  private static final ClassLoader LOADER = QuickRun.class.getClassLoader();
  private static final Map<String, Scan> SCANS = new ConcurrentHashMap<>();

  /** Why one class is slow by itself, and the classes that it refers to if it is test code. */
  private record Scan(Optional<String> reason, List<String> references) {}

  @Override
  public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
    if (!Boolean.getBoolean("cadastre.test.quick")) {
      return ConditionEvaluationResult.enabled("This is a full run");
    }
    Optional<String> reason =
        context.getTestMethod().isPresent()
            ? context
                .getTestMethod()
                .map(method -> method.getAnnotation(Slow.class))
                .map(Slow::value)
            : context.getTestClass().flatMap(QuickRun::whySlow);
    return reason
        .map(text -> ConditionEvaluationResult.disabled("Slow: " + text))
        .orElse(ConditionEvaluationResult.enabled("The test is quick"));
  }

  static Optional<String> whySlow(Class<?> test) {
    Queue<String> pending = new ArrayDeque<>(List.of(test.getName()));
    Set<String> seen = new HashSet<>(pending);
    while (!pending.isEmpty()) {
      Scan scan = SCANS.computeIfAbsent(pending.remove(), QuickRun::scan);
      if (scan.reason().isPresent()) {
        return scan.reason();
      }
      scan.references().stream().filter(seen::add).forEach(pending::add);
    }
    return Optional.empty();
  }

  private static Scan scan(String name) {
    URL file = LOADER.getResource(name.replace('.', '/') + ".class");
    if (file == null || !TEST_CODE.matcher(file.toString()).find()) {
      return new Scan(Optional.ofNullable(SLOW_LIBRARIES.get(name)), List.of());
    }
    try (InputStream in = file.openStream()) {
      String bytes = new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
      Slow slow = Class.forName(name, false, LOADER).getAnnotation(Slow.class);
      return new Scan(
          Optional.ofNullable(slow).map(Slow::value),
          CLASS_NAME
              .matcher(bytes)
              .results()
              .map(MatchResult::group)
              .distinct()
              .map(path -> path.replace('/', '.'))
              .toList());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (ClassNotFoundException | NoClassDefFoundError e) {
      // A fixture of another module whose libraries this module lacks, so no test here runs it.
      return new Scan(Optional.empty(), List.of());
    }
  }
}
