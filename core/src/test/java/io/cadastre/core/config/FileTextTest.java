package io.cadastre.core.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FileTextTest {
  /** The second half of U+1F400 is the character that stands for invalid bytes. */
  private static final String TEXT = "a=1\r\nb=\u00e9\ud83d\udc00\ufffd";

  @TempDir private Path directory;

  private String read(String text, String charset) throws IOException {
    return FileText.read(Files.write(directory.resolve("file"), text.getBytes(charset)), 100);
  }

  @ParameterizedTest
  @CsvSource({"UTF-8, false", "UTF-8, true", "UTF-16LE, true", "UTF-16BE, true"})
  void aByteOrderMarkNamesTheEncoding(String charset, boolean marked) throws IOException {
    String mark = marked ? "\ufeff" : "";
    assertThat(read(mark + TEXT, charset)).isEqualTo(TEXT);
    assertThat(read(mark, charset)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"ISO-8859-1, 2", "UTF-16LE, 1", "UTF-16BE, 1", "X-UTF-32LE-BOM, 1"})
  void anotherEncodingIsRefusedWithItsFirstInvalidLine(String charset, int line) {
    assertThatThrownBy(() -> read(TEXT, charset))
        .hasMessage("line " + line + " is not UTF-8 text; save the file as UTF-8");
  }
}
