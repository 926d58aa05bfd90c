package io.cadastre.ufs.spi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.mount.MountOption;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Files with secrets as editors and other tools write them. */
class SecretOptionsTest {
  private static final String OPTION = "s3.secret.key";

  @TempDir Path directory;

  private String resolved(byte[] content) throws IOException {
    Path file = Files.write(directory.resolve("secret"), content);
    return SecretOptions.resolve(List.of(new MountOption(OPTION, "file:" + file))).get(OPTION);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"hush", "hush\n", "hush\r\n", "  hush \n\n", "\ufeffhush", "\ufeff hush\n"})
  void blanksAndAByteOrderMarkAroundASecretAreNoPartOfIt(String written) throws IOException {
    assertThat(resolved(written.getBytes(StandardCharsets.UTF_8))).isEqualTo("hush");
  }

  @Test
  void aSecretMayBeUtf16AsWindowsSavesIt() throws IOException {
    assertThat(resolved("\ufeffhush\r\n".getBytes(StandardCharsets.UTF_16LE))).isEqualTo("hush");
  }

  @ParameterizedTest
  @CsvSource({"UTF-16LE,hush", "UTF-16BE,hush", "ISO-8859-1,h\u00fcsh"})
  void aFileInAnotherEncodingIsNamed(String encoding, String text) {
    assertRefused(text.getBytes(Charset.forName(encoding)), "is not UTF-8");
  }

  @Test
  void anEmptyFileIsNamed() {
    assertRefused(new byte[0], "is empty");
    assertRefused("\ufeff \n".getBytes(StandardCharsets.UTF_8), "is empty");
  }

  @Test
  void aFileThatIsNoSecretAtAllIsNotReadWhole() {
    assertRefused(new byte[1 << 20], "is larger than 65536 bytes");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"vault.pin", "fs.azure.account.key.lake", "azure.connection.string", "azure.sas"})
  void aDeclaredOrSuspectOptionIsOnlyAcceptedAsAReference(String name) throws IOException {
    Set<String> declared = Set.of("vault.pin");
    assertThatThrownBy(() -> SecretOptions.check(name, "hush", declared))
        .hasMessageContaining("must not be written to the journal")
        .hasMessageNotContaining("hush");
    List<MountOption> options =
        List.of(new MountOption(name, "file:" + Files.writeString(directory.resolve("s"), "hush")));
    assertThat(SecretOptions.resolve(options, declared)).containsEntry(name, "hush");
    assertThat(SecretOptions.areInFiles(options, declared)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"vault.pin", "fs.azure.account.key.lake"})
  void aValueThatAnEarlierReleaseHasStoredLiterallyStillOpens(String name) {
    List<MountOption> options = List.of(new MountOption(name, "hush"));
    SecretOptions.checkStored(name, "hush");
    assertThat(SecretOptions.resolve(options, Set.of("vault.pin"))).containsEntry(name, "hush");
    assertThat(SecretOptions.areInFiles(options, Set.of("vault.pin"))).isFalse();
  }

  private void assertRefused(byte[] content, String reason) {
    assertThatThrownBy(() -> resolved(content))
        .isInstanceOfSatisfying(
            MetadataException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.STORE_REFUSED))
        .hasMessageContainingAll(OPTION, reason, directory.resolve("secret").toString())
        .hasMessageNotContaining("hush");
  }
}
