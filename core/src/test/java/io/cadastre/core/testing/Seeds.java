package io.cadastre.core.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestWatcher;
import org.junit.jupiter.params.ParameterInfo;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.ArgumentsProvider;
import org.junit.jupiter.params.support.ParameterDeclarations;

/**
 * The seeds of a {@link SeededTest}: its fixed seeds, and those that tests/kept-seeds.txt has for
 * it. With {@code -Dcadastre.test.seed=S}, it runs seed S instead, or the {@code
 * -Dcadastre.test.seeds=N} seeds from S on. A seed that fails is added to the file.
 */
public final class Seeds implements ArgumentsProvider, TestWatcher {
  private static final Long FIRST = Long.getLong("cadastre.test.seed");
  private static final long COUNT = Long.getLong("cadastre.test.seeds", 1);
  private static final Path KEPT = Checkout.ROOT.resolve("tests/kept-seeds.txt");

  @Override
  public Stream<Arguments> provideArguments(
      ParameterDeclarations parameters, ExtensionContext context) {
    return (FIRST == null ? usual(context) : LongStream.range(FIRST, FIRST + COUNT))
        .mapToObj(Arguments::of);
  }

  @Override
  public void testFailed(ExtensionContext context, Throwable cause) {
    long seed = ParameterInfo.get(context).getArguments().getLong(0);
    if (usual(context).noneMatch(known -> known == seed)) {
      try {
        Files.writeString(KEPT, prefix(context) + seed + "\n", StandardOpenOption.APPEND);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private static LongStream usual(ExtensionContext context) {
    String prefix = prefix(context);
    try {
      return LongStream.concat(
          LongStream.of(context.getRequiredTestMethod().getAnnotation(SeededTest.class).value()),
          Files.readAllLines(KEPT).stream()
              .filter(line -> line.startsWith(prefix))
              .mapToLong(line -> Long.parseLong(line.substring(prefix.length()).strip())));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String prefix(ExtensionContext context) {
    return "%s#%s "
        .formatted(
            context.getRequiredTestClass().getSimpleName(),
            context.getRequiredTestMethod().getName());
  }
}
