package io.cadastre.hadoop;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.client.DirectoryOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.error.RetryAdvice;
import io.cadastre.core.error.RetryAdvice.Outcome;
import io.cadastre.core.error.RetryAdvice.Retry;
import io.cadastre.core.testing.Needs;
import io.cadastre.core.testing.Tool;
import io.cadastre.hadoop.config.Settings;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Takes every error code through every client. All clients must make the same number of attempts,
 * and agree on whether a change is done, has failed, or has an unknown outcome.
 */
@ExtendWith(HadoopMaster.class) // Sets the user, which Hadoop reads once per JVM.
class EveryErrorCodeTest {
  private static final String DONE = "done";
  private static final String FAILED = "failed";
  private static final String UNKNOWN = "unknown";

  // What is expected of each code is written out here, and not taken from the masters' rule.
  private static final Set<ErrorCode> RETRIED =
      EnumSet.of(
          ErrorCode.NOT_LEADER,
          ErrorCode.BUSY,
          ErrorCode.LOCK_TIMEOUT,
          ErrorCode.UNAVAILABLE,
          ErrorCode.DEADLINE_EXCEEDED,
          ErrorCode.OUTCOME_UNKNOWN);
  private static final Set<ErrorCode> NEITHER_RETRIED_NOR_FINAL =
      EnumSet.of(
          ErrorCode.EPOCH_CHANGED,
          ErrorCode.OPERATION_ID_EXPIRED,
          ErrorCode.UNAUTHENTICATED,
          ErrorCode.UNSUPPORTED,
          ErrorCode.PARTIAL,
          ErrorCode.INTERNAL,
          ErrorCode.CORRUPT);

  private final Map<String, List<MetadataException>> scripts = new TreeMap<>();
  private final Map<String, String> expected = new TreeMap<>();
  private ScriptedMaster master;

  private static MetadataException error(ErrorCode code) {
    return new MetadataException(code, "as the script says");
  }

  private static MetadataException error(ErrorCode code, Retry retry, Outcome outcome) {
    return error(code).withAdvice(new RetryAdvice(retry, outcome));
  }

  private void expect(String path, String result, int attempts, MetadataException... errors) {
    scripts.put(path, List.of(errors));
    expected.put(path, result + " after " + attempts);
  }

  @BeforeEach
  void start() throws IOException {
    for (ErrorCode code : ErrorCode.values()) {
      expectOfCode("/" + code, code);
    }
    MetadataException lost = error(ErrorCode.OUTCOME_UNKNOWN);
    expect(
        "/given-up", UNKNOWN, 1, error(ErrorCode.OUTCOME_UNKNOWN).with(RetryAdvice.GIVEN_UP, "x"));
    expect(
        "/advice/final-although-busy",
        FAILED,
        2,
        lost,
        error(ErrorCode.BUSY, Retry.NEVER, Outcome.FAILED));
    expect(
        "/advice/retried-although-denied",
        DONE,
        2,
        error(ErrorCode.PERMISSION_DENIED, Retry.LATER, Outcome.ATTEMPT_FAILED));
    expect(
        "/advice/unknown-although-denied",
        UNKNOWN,
        1,
        error(ErrorCode.PERMISSION_DENIED, Retry.NEVER, Outcome.UNKNOWN));
    master = new ScriptedMaster(scripts);
  }

  /** The code follows an attempt of unknown outcome, or comes three times before a success. */
  private void expectOfCode(String path, ErrorCode code) {
    MetadataException lost = error(ErrorCode.OUTCOME_UNKNOWN);
    MetadataException it = error(code);
    if (RETRIED.contains(code)) {
      expect(path + "/thrice", DONE, 4, it, it, it);
      expect(path + "/late", UNKNOWN, 3, lost, it, error(ErrorCode.OPERATION_ID_EXPIRED));
    } else if (code == ErrorCode.STORE_UNAVAILABLE) {
      expect(path + "/twice", DONE, 3, it, it);
      expect(path + "/thrice", UNKNOWN, 3, error(code, Retry.LIMITED, Outcome.UNKNOWN), it, it);
    } else if (NEITHER_RETRIED_NOR_FINAL.contains(code)) {
      expect(path + "/late", UNKNOWN, 2, lost, it);
    } else {
      expect(path + "/first", FAILED, 1, it);
      expect(path + "/late", FAILED, 2, lost, it);
    }
  }

  @AfterEach
  void stop() {
    master.close();
  }

  private void check(Function<String, String> result) {
    Map<String, String> seen =
        scripts.keySet().stream()
            .collect(
                Collectors.toMap(
                    path -> path, path -> result.apply(path) + " after " + master.attempts(path)));
    assertThat(seen).containsAllEntriesOf(expected);
  }

  /** HTTP clients pause only after they have tried every address. */
  private String httpMasters() {
    return String.join(",", Collections.nCopies(4, master.httpAddress()));
  }

  @Test
  void theJavaClientObeysTheMaster() {
    try (MetadataClient client =
        MetadataClient.builder()
            .masters(List.of(master.grpcAddress()))
            .user("tester")
            .callTimeout(Duration.ofMinutes(5))
            .build()) {
      check(path -> {
        try {
          client.createDirectory(path, DirectoryOptions.DEFAULT);
          return DONE;
        } catch (MetadataException e) {
          return e.code() == ErrorCode.OUTCOME_UNKNOWN ? UNKNOWN : FAILED;
        }
      });
    }
  }

  @Test
  void theHadoopClientObeysTheMaster() throws IOException {
    Configuration configuration = new Configuration();
    configuration.set(Settings.MASTERS, httpMasters());
    configuration.set(Settings.TIMEOUT, "5m");
    try (FileSystem files = FileSystem.newInstance(URI.create("cadastre:///"), configuration)) {
      check(path -> {
        try {
          files.mkdirs(new Path(path));
          return DONE;
        } catch (IOException e) {
          return e.getMessage().startsWith("It is not known whether") ? UNKNOWN : FAILED;
        }
      });
    }
  }

  @Test
  @Needs(Tool.FSSPEC)
  void thePythonClientObeysTheMaster() throws Exception {
    String program =
        """
        import sys
        from cadastre_fsspec import CadastreFileSystem
        files = CadastreFileSystem(sys.argv[1], user="tester", timeout=300)
        for path in sys.argv[2:]:
            try:
                files.rm_file(path)
                print(path, "done")
            except Exception as error:
                print(path, "unknown" if "It is not known whether" in str(error) else "failed")
        """;
    List<String> command =
        new ArrayList<>(List.of(Tool.FSSPEC.path().toString(), "-B", "-c", program, httpMasters()));
    command.addAll(scripts.keySet());
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().put("PYTHONPATH", "../../python");
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isZero();

    Map<String, String> results =
        output
            .lines()
            .filter(line -> line.startsWith("/"))
            .map(line -> line.split(" ", 2))
            .collect(Collectors.toMap(words -> words[0], words -> words[1]));
    check(results::get);
  }
}
