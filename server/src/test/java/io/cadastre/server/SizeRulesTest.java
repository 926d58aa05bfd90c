package io.cadastre.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.LineMap;
import com.sun.source.tree.MethodTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.TreeScanner;
import com.sun.source.util.Trees;
import io.cadastre.core.testing.Checkout;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;

/** How large a method and a package of the main code may be, in all modules. */
class SizeRulesTest {
  private static final int MAX_LINES = 80;
  private static final int MAX_FILES = 60;

  private static List<Path> sources() throws IOException {
    try (Stream<Path> files = Checkout.files()) {
      return files
          .filter(file -> file.toString().matches(".*/src/main/java/.*\\.java"))
          .filter(file -> !file.endsWith("package-info.java"))
          .toList();
    }
  }

  @Test
  void noMethodIsLongerThanAScreen() throws IOException {
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null)) {
      JavacTask task =
          (JavacTask)
              compiler.getTask(
                  null, files, null, null, null, files.getJavaFileObjectsFromPaths(sources()));
      MethodLengths lengths = new MethodLengths(Trees.instance(task).getSourcePositions());
      for (CompilationUnitTree unit : task.parse()) {
        lengths.look(unit);
      }
      assertThat(lengths.methods).isGreaterThan(3_000);
      assertThat(lengths.tooLong).isEmpty();
    }
  }

  @Test
  void noPackageHasMoreFilesThanCanBeKnown() throws IOException {
    Map<Path, Long> packages =
        sources().stream().collect(Collectors.groupingBy(Path::getParent, Collectors.counting()));
    assertThat(packages).hasSizeGreaterThan(40);
    // Splitting the client's package would break imports, or make its internals public.
    packages.keySet().removeIf(name -> name.endsWith("io/cadastre/client"));
    assertThat(packages).allSatisfy((name, files) -> assertThat(files).isLessThan(MAX_FILES + 1));
  }

  private static final class MethodLengths extends TreeScanner<Void, Void> {
    final List<String> tooLong = new ArrayList<>();
    int methods;
    private final SourcePositions positions;
    private CompilationUnitTree unit;

    MethodLengths(SourcePositions positions) {
      this.positions = positions;
    }

    void look(CompilationUnitTree next) {
      unit = next;
      scan(next, null);
    }

    @Override
    public Void visitMethod(MethodTree method, Void unused) {
      methods++;
      LineMap lines = unit.getLineMap();
      long first = lines.getLineNumber(positions.getStartPosition(unit, method));
      long last = lines.getLineNumber(positions.getEndPosition(unit, method));
      if (last - first >= MAX_LINES) {
        tooLong.add(unit.getSourceFile().getName() + ": " + method.getName() + ", from " + first);
      }
      return super.visitMethod(method, unused);
    }
  }
}
