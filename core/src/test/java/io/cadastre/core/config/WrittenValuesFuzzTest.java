package io.cadastre.core.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.core.testing.SeededTest;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Random text for everything that reads what people write: an answer or the declared error, soon,
 * and what is accepted reads the same when it is printed again.
 */
@Timeout(value = 300, unit = TimeUnit.SECONDS)
class WrittenValuesFuzzTest {
  private static final int ROUNDS = 10_000;
  private static final int FILES = 500;
  private static final int LONG = 50_000;

  /** Whole words, so that much of it is nearly right. */
  private static final List<String> PIECES =
      List.of(
          "1",
          "5",
          "30",
          "0",
          "1.5",
          "99999999999999999999",
          "ms",
          "s",
          "m",
          "min",
          "h",
          "days",
          "KB",
          "GB",
          "M",
          " ",
          "\u00a0",
          "\t",
          "-1",
          "never",
          "true",
          "on",
          "'",
          "\"",
          "\u201c",
          "#",
          " # ",
          "$HOME",
          "${",
          "~",
          "/",
          "//",
          ".",
          "..",
          "/a",
          "b",
          ":",
          "::1",
          "[",
          "]",
          ",",
          ";",
          "=",
          "m1=",
          "host",
          "127.0.0.1",
          ":19870",
          ":1:2:3",
          "http://",
          "file:///",
          "C:\\",
          "\\",
          "\\u00",
          "\n",
          "\r",
          "\0",
          "\uFEFF",
          "\ud800",
          "\u00fc",
          "\ud83d\ude00",
          "\u0130",
          "\u0663",
          "cadastre.master.name",
          "cadastre.master.lock.timeout");

  private final Random random = new Random();

  private String text() {
    StringBuilder text = new StringBuilder();
    int pieces = random.nextInt(8);
    for (int i = 0; i < pieces; i++) {
      text.append(PIECES.get(random.nextInt(PIECES.size())));
    }
    return text.toString();
  }

  private static String where(String text) {
    return "text <" + WrittenText.visible(text) + ">";
  }

  @SeededTest
  void everyKeyReadsAValueOrSaysWhatIsWrongWithIt(long seed) {
    random.setSeed(seed);
    int accepted = 0;
    List<ConfigKey<?>> keys = ConfigKeys.all();
    for (int round = 0; round < ROUNDS; round++) {
      ConfigKey<?> key = keys.get(random.nextInt(keys.size()));
      String text = text();
      Object value;
      try {
        value = key.parse(text, "fuzz");
      } catch (MetadataException e) {
        assertThat(e.code()).as(where(text)).isEqualTo(ErrorCode.INVALID_ARGUMENT);
        assertThat(e.getMessage()).as(where(text)).startsWith(key.name()).hasSizeLessThan(2_000);
        continue;
      }
      accepted++;
      String again = key.plain(text);
      if (again.indexOf('\'') >= 0) {
        continue;
      }
      assertThat(key.parse("'" + again + "'", "fuzz"))
          .as("%s, %s, printed <%s>", key, where(text), again)
          .isEqualTo(value);
    }
    assertThat(accepted).isGreaterThan(ROUNDS / 50);
  }

  @SeededTest
  void hostListsAndMembersReadTheSameWhenPrinted(long seed) {
    random.setSeed(seed);
    readsTheSame(text -> ClusterMembers.parse(text).toString());
    readsTheSame(text -> HostPort.parse(text).toString());
  }

  @SeededTest
  void pathsOfTheNamespaceReadTheSameWhenPrinted(long seed) {
    random.setSeed(seed);
    readsTheSame(text -> NamespacePath.of(text).toString());
  }

  private void readsTheSame(UnaryOperator<String> parser) {
    for (int round = 0; round < ROUNDS; round++) {
      String text = text();
      String printed;
      try {
        printed = parser.apply(text);
      } catch (IllegalArgumentException | MetadataException e) {
        assertThat(e.getMessage()).as(where(text)).isNotBlank();
        continue;
      }
      assertThat(parser.apply(printed)).as(where(text)).isEqualTo(printed);
    }
  }

  @SeededTest
  void filesAreReadOrRefusedWithTheirName(long seed, @TempDir Path directory) throws IOException {
    random.setSeed(seed);
    List<Charset> charsets =
        List.of(
            StandardCharsets.UTF_8,
            StandardCharsets.UTF_8,
            StandardCharsets.UTF_16,
            StandardCharsets.UTF_16LE,
            StandardCharsets.ISO_8859_1);
    Path file = directory.resolve("fuzz.properties");
    for (int round = 0; round < FILES; round++) {
      String text = text() + "\n" + text() + "=" + text() + "\n" + text();
      Files.write(file, text.getBytes(charsets.get(random.nextInt(charsets.size()))));
      try {
        ConfigurationLoader.load(ConfigScope.CLIENT, file, Map.of());
      } catch (MetadataException e) {
        assertThat(e.getMessage()).as(where(text)).contains(file.toString());
      }
    }
  }

  static Collection<ConfigKey<?>> oneOfAKind() {
    Map<String, ConfigKey<?>> oneOfAKind = new HashMap<>();
    ConfigKeys.all().forEach(key -> oneOfAKind.putIfAbsent(key.unit(), key));
    return oneOfAKind.values();
  }

  @ParameterizedTest
  @MethodSource("oneOfAKind")
  void longInputIsReadInTimeAndNotRepeatedInTheError(ConfigKey<?> key) {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    long start = threads.getCurrentThreadCpuTime();
    for (String piece : PIECES) {
      String text = piece.repeat(LONG / piece.length());
      for (String each : List.of(text, "a" + text + "b")) {
        try {
          key.parse(each, "fuzz");
        } catch (MetadataException e) {
          assertThat(e.getMessage()).as(key + " of many " + piece).hasSizeLessThan(2_000);
        }
      }
    }
    assertThat(Duration.ofNanos(threads.getCurrentThreadCpuTime() - start))
        .as("CPU time")
        .isLessThan(Duration.ofSeconds(30));
  }
}
