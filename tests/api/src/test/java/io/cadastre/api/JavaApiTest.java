package io.cadastre.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.error.MetadataException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Programs and stores that were compiled against a release still link and compile. */
class JavaApiTest {
  private static final List<String> API_PACKAGES =
      List.of("io.cadastre.client", "io.cadastre.hadoop", "io.cadastre.ufs.spi");

  /** An API to break. Only a signature leads to {@code Answer}. */
  private static final String SAMPLE =
      """
      package io.cadastre.sample;
      import java.util.*;
      public final class Sample {
        public static class Client implements Cloneable {
          public static final int LIMIT = 10;
          public int retries;
          public Client() {}
          public List<String> list(String... paths) { return null; }
          public static void connect() {}
          public List<Internal.Answer> ask() { return null; }
          protected void hook() {}
          void internal() {}
          public String toString() { return ""; }
        }
        public interface Store { void open(); default void flush() {} }
        public abstract static class Base { }
        public record Options(boolean force) {}
        public enum Level { LOW, HIGH }
      }
      class Internal {
        public static final class Answer { public long size() { return 0; } }
        public static final class Unrelated { }
      }
      """;

  private static Description sample;

  @BeforeAll
  static void describeSample(@TempDir Path directory) throws Exception {
    sample = describe(SAMPLE, directory);
  }

  @Test
  void theSignaturesOfEveryReleaseAreKept() throws Exception {
    List<Class<?>> roots = new ArrayList<>(Packages.classesOf(API_PACKAGES));
    // It is unchecked, so no signature leads to it.
    roots.add(MetadataException.class);
    Releases.assertCompatible("java", JavaApi.of(roots));
  }

  @Test
  void theDocsNameEveryPackageAndEveryReleasedTypeOfCore() throws Exception {
    String page = Files.readString(Path.of("../../docs/reference/compatibility.md"));
    for (Description release : Releases.of("java").values()) {
      for (String type : release.subjects()) {
        String inPackage = type.substring(0, type.lastIndexOf('.'));
        boolean whole = API_PACKAGES.contains(inPackage) || inPackage.endsWith(".proto");
        assertThat(page).contains("`" + (whole ? inPackage : type.replaceFirst("\\$.*", "")) + "`");
      }
    }
  }

  @ParameterizedTest(name = "{0} -> {1}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          public enum Level           | enum Level                         | Level: public static enum
          LOW, HIGH                   | LOW                                | Level HIGH
          public static class Client  | public static final class Client   | Client: can be extended
          static class Client         | abstract static class Client       | Client: is not abstract
          implements Cloneable        | ''                                 | Client: extends Cloneable
          LIMIT = 10                  | LIMIT = 11                         | int LIMIT = 10
          int retries                 | final int retries = 0              | can assign retries
          public Client()             | protected Client()                 | Client: public new()
          List<String> list           | List<Object> list                  | List<String> list
          String... paths             | String[] paths                     | list(String...)
          static void connect         | void connect                       | static void connect()
          void connect()              | void connect() throws Exception    | static void connect()
          protected void hook         | void hook                          | protected void hook()
          protected void hook         | protected final void hook          | can override hook()
          void open();                | void open(); void sync();          | implementation of sync()
          default void flush() {}     | void flush();                      | implementation of flush()
          interface Store             | interface Store extends Runnable   | implementation of run()
          Base {                      | Base { protected abstract int n(); | implementation of n()
          boolean force               | boolean force, int depth           | Options: public new(boolean)
          long size                   | int size                           | Answer: public long size()
          """)
  void aBreakIsReported(String old, String changed, String report, @TempDir Path directory)
      throws Exception {
    assertThat(describe(SAMPLE.replace(old, changed), directory).breaksOf(sample))
        .anyMatch(line -> line.contains(report));
  }

  @Test
  void additionsAndInternalChangesAreAllowed(@TempDir Path directory) throws Exception {
    String changed =
        SAMPLE
            .replace("void open();", "default void open() {} default void sync() {}")
            .replace("force) {}", "force, int n) { public Options(boolean f) { this(f, 0); } }")
            .replace("LOW, HIGH }", "LOW, MID, HIGH } public interface Added { void run(); }")
            .replace("void internal() {}", "")
            .replace("public String toString() { return \"\"; }", "")
            .replace("Unrelated", "Renamed")
            .replace("protected void hook() {}", "")
            .replace("class Client", "class Client extends Parent")
            .concat("class Parent { protected void hook() {} }");
    assertThat(describe(changed, directory).breaksOf(sample)).isEmpty();
  }

  private static Description describe(String source, Path directory) throws Exception {
    Path file = Files.writeString(directory.resolve("Sample.java"), source);
    String[] arguments = {"-proc:none", "-cp", directory + "", "-d", directory + "", file + ""};
    assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments)).isZero();
    try (URLClassLoader loader = new URLClassLoader(new URL[] {directory.toUri().toURL()})) {
      return JavaApi.of(List.of(loader.loadClass("io.cadastre.sample.Sample")));
    }
  }
}
