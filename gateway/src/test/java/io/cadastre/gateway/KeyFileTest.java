package io.cadastre.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.core.token.GatewayKey;
import io.cadastre.core.token.GatewayKey.Level;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeyFileTest {
  private static final String SECRET = "0123456789abcdef";
  private static final String LINE =
      "ONE " + SECRET + " user=alice groups=a,b ro=s3a://lake/t/* rw=\"lake/my dir\"";

  @TempDir Path directory;

  private Path write(String text) throws IOException {
    return Files.setPosixFilePermissions(
        Files.writeString(directory.resolve("keys"), text),
        PosixFilePermissions.fromString("rw-------"));
  }

  @Test
  void readsAFileAsEditorsSaveIt() throws IOException {
    GatewayKey key =
        new KeyFile(write("\uFEFF# a \" comment\r\n\r\n\t" + LINE + "\u00a0 # Trino\r\n"))
            .keys()
            .get("ONE");
    assertThat(key.toLine())
        .endsWith(" user=alice groups=a,b ro=s3://lake/t/ rw=\"s3://lake/my dir/\"");
    assertThat(key.allows("lake", "my dir/x", Level.RW)).isTrue();
    assertThat(key.allows("lake", "my dir2/x", Level.RO)).isFalse();
    assertThat(key.allows("lake", "t/x", Level.RW)).isFalse();
    assertThat(key.allows("lake2", "t/x", Level.RO)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ONE %s user='trino' groups='a b',c, rw=s3://lake/a/",
        "ONE '%s' user=\u201ctrino\u201d groups=\"a b\",c rw='s3://lake/a/'",
        "; old\nONE \"%s\" \"user=trino\" groups=\"a b,c\" rw=lake/a # it's new"
      })
  void quotesAreNotPartOfAValue(String line) throws IOException {
    assertThat(new KeyFile(write(line.formatted(SECRET))).keys().get("ONE").toLine())
        .isEqualTo("ONE " + SECRET + " user=trino groups=\"a b,c\" rw=s3://lake/a/");
  }

  @Test
  void aSecretOrANameMayContainPunctuation() throws IOException {
    String secret = ";a#b='c',0123456789;";
    GatewayKey key =
        new KeyFile(write("ONE " + secret + " user=o'brien ro=lake/a,b#1/")).keys().get("ONE");

    assertThat(key.secret()).isEqualTo(secret);
    assertThat(key.user()).isEqualTo("o'brien");
    assertThat(key.allows("lake", "a,b#1/x", Level.RO)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "TWO %s user=a",
        "TWO %s ro=*",
        "TWO %s user=a ro=",
        "TWO %s user=a ro=b/t*",
        "TWO %s user=a ro=/lake",
        "TWO %s user=a ro=s3://a/,s3://b/",
        "TWO %s user=\"a ro=*",
        "TWO %s user='a ro=*",
        "TWO %s user=a;b ro=*",
        "TWO %s user=a,b ro=*",
        "TWO %s user=a groups=b;c ro=*",
        "TWO %s user=a ro=lake/a,",
        "TWO %s user=a ro=lake/a;",
        "TWO %s user=a ro=lake/a/,lake/b/",
        "TWO %s user=a ro=lake/a/ ;rw=*",
        "TWO short user=a ro=*",
        "TWO user=a %s ro=*",
        "ONE %s user=a ro=*"
      })
  void aWrongLineStopsTheStartWithoutShowingItsSecret(String line) {
    assertThatThrownBy(() -> new KeyFile(write(LINE + "\n" + line.replace("%s", SECRET))))
        .hasMessageContaining("keys:2: ")
        .hasMessageNotContaining(SECRET);
  }

  @Test
  void aPublicFileStopsTheStart() throws IOException {
    Path file =
        Files.setPosixFilePermissions(write(LINE), PosixFilePermissions.fromString("rw-r--r--"));
    assertThatThrownBy(() -> new KeyFile(file)).hasMessageContaining("chmod 600");
  }

  @Test
  void aTypoDoesNotKeepARevokedKey() throws IOException {
    KeyFile keys = new KeyFile(write(LINE));
    Path file = write("typo\n" + LINE.replace("ONE", "TWO"));
    keys.reload();
    assertThat(keys.keys()).containsOnlyKeys("TWO");
    assertThat(keys.problems()).isOne();
    Files.delete(file);
    keys.reload();
    assertThat(keys.keys()).containsOnlyKeys("TWO");
  }

  @Test
  void aDamagedLineIsRefusedOrCanBeWrittenAgain() {
    int refused =
        RandomInput.refusals(random -> {
          Optional<GatewayKey> parsed;
          try {
            parsed =
                GatewayKey.parse(
                    new String(RandomInput.damage(LINE.getBytes(UTF_8), random), UTF_8));
          } catch (IllegalArgumentException e) {
            throw S3Error.invalid(e.getMessage());
          }
          parsed.ifPresent(key -> assertThat(GatewayKey.parse(key.toLine())).contains(key));
        });
    assertThat(refused).isBetween(1, RandomInput.SEEDS - 1);
  }
}
