package io.cadastre.core.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.error.ErrorCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Users search the errors page for the code that they got. */
class ErrorsPageTest {
  private static final Path PAGE = Path.of("../docs/reference/errors.md");
  private static final Pattern ROW = Pattern.compile("(?m)^\\| `([^`]+)` \\|");

  @Test
  void theTableNamesEachErrorCodeOnce() throws IOException {
    String page = Files.readString(PAGE);
    List<String> named = ROW.matcher(page).results().map(row -> row.group(1)).toList();
    List<String> codes = Arrays.stream(ErrorCode.values()).map(ErrorCode::name).toList();

    assertThat(named).containsExactlyInAnyOrderElementsOf(codes);
  }
}
