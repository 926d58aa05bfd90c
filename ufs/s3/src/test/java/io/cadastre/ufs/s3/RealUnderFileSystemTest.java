package io.cadastre.ufs.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.ufs.s3.RealS3.Limit;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsSettings;
import io.cadastre.ufs.spi.UnderFileSystem;
import io.cadastre.ufs.spi.UnderFileSystems;
import io.cadastre.ufs.testing.AbstractUnderFileSystemTest;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;
import software.amazon.awssdk.core.sync.RequestBody;

/** The contract of all stores, on each selected {@link RealS3} with the default mount options. */
@ParameterizedClass
@MethodSource(RealS3.SELECTED)
class RealUnderFileSystemTest extends AbstractUnderFileSystemTest {
  private static RealS3Server server;

  @Parameter RealS3 kind;
  private String bucket;

  @BeforeParameterizedClassInvocation
  static void start(RealS3 kind, @TempDir Path directory) {
    server = kind.start(directory);
  }

  @AfterParameterizedClassInvocation
  static void stop() {
    if (server != null) {
      server.close();
      server = null;
    }
  }

  @Override
  protected UnderFileSystem open(UfsSettings settings) {
    bucket = server.newBucket();
    List.of("some/root-2", "some/roo", "some/root0/x").forEach(outside -> put(outside, 1));
    return new UnderFileSystems().open("s3://" + bucket + "/some/root", settings);
  }

  @Override
  protected UfsSettings settings() {
    return UfsSettings.of(server.options());
  }

  @Override
  protected void writeOutside(String path, int size) {
    put("some/root/" + path, size);
  }

  private void put(String key, int size) {
    server
        .client()
        .putObject(r -> r.bucket(bucket).key(key), RequestBody.fromBytes(new byte[size]));
  }

  @Override
  protected boolean keepsBackslashes() {
    return !kind.has(Limit.BACKSLASH_IS_SLASH);
  }

  @Override
  protected boolean canList(String path) {
    if (kind.has(Limit.NO_PREFIX_BEFORE_SURROGATES) && path.endsWith("\ud7ff")) {
      return false;
    }
    return !kind.has(Limit.MIXES_UTF8_AND_UTF16) || path.chars().allMatch(c -> c < 0xe000);
  }

  @Test
  void namesThatSortDifferentlyInUtf16AreListedOrRefusedForGood() {
    List<String> names = List.of("\uff5e", "\ud83d\ude00");
    names.forEach(name -> writeOutside("d/" + name, 1));
    if (kind.has(Limit.MIXES_UTF8_AND_UTF16)) {
      assertThatThrownBy(() -> names("d")).hasMessageContaining("not in UTF-8 byte order");
      assertThatThrownBy(() -> store().rename("d", "e", null, soon()))
          .isInstanceOfSatisfying(UfsException.class, e -> assertThat(e.retryable()).isFalse());
      store().delete("d/" + names.get(0), null, soon());
      assertThat(names("d")).containsExactly(names.get(1));
    } else {
      assertThat(names("d")).isEqualTo(names);
    }
  }

  @Test
  void aNameWithAColonIsStoredOrRefused() {
    writeOutside("d/f", 1);
    if (kind.has(Limit.REAL_DIRECTORIES)) {
      assertThatThrownBy(() -> store().rename("d", "12:00", null, soon()))
          .hasMessageContaining("allows no colon");
    } else {
      store().rename("d", "12:00", null, soon());
      assertThat(names("12:00")).containsExactly("f");
    }
  }

  @Override
  protected boolean repeatsRequests() {
    return kind.has(Limit.CLOSES_AFTER_412);
  }

  /** Without a race, no PUT is sent, so an unknown outcome is wrong on every server. */
  @Test
  void repeatedCreatesOfAnExistingFileAreAllRefused() throws Exception {
    file("same");
    assertThat(atOnce(8, i -> file("same"))).containsOnly(UfsException.Kind.EXISTS);
  }

  @Override
  protected boolean createsExclusively() {
    return !kind.has(Limit.NO_CONDITIONAL_CREATES);
  }

  @Override
  protected boolean renamesExclusively() {
    return !kind.has(Limit.NO_CONDITIONAL_COPIES);
  }

  @Test
  void aDirectoryWithoutAMarkerOutlivesItsLastFile() {
    writeOutside("deleted/f", 1);
    writeOutside("renamed/f", 1);
    store().delete("deleted/f", null, soon());
    store().rename("renamed/f", "f", null, soon());
    assertThat(present("deleted").isDirectory()).isTrue();
    assertThat(present("renamed").isDirectory()).isTrue();
  }

  @Test
  void aRenameDoesNotDecodeAPercentSign() {
    List.of("xA", "x%41", "y%3A", "100%")
        .forEach(name ->
            server
                .client()
                .putObject(
                    r -> r.bucket(bucket).key("some/root/" + name),
                    RequestBody.fromString("%-4s".formatted(name))));
    for (String name : List.of("x%41", "y%3A", "100%")) {
      store().rename(name, "new-" + name, null, soon());
      assertThat(
              server
                  .client()
                  .getObjectAsBytes(r -> r.bucket(bucket).key("some/root/new-" + name))
                  .asUtf8String())
          .isEqualTo(name);
    }
  }

  @Test
  void aTreeWithoutMarkersLeavesNoDirectoryAndFreesItsName() {
    List.of("deleted/a/b/f", "deleted/c/f", "renamed/a/f").forEach(path -> writeOutside(path, 1));
    store().deleteRecursive("deleted", soon());
    store().rename("renamed", "new", null, soon());
    assertThat(names("")).containsExactly("new");
    assertThat(file("deleted").isFile()).isTrue();
    assertThat(file("renamed").isFile()).isTrue();
  }

  @Test
  void aDirectoryCanBeCreatedWhereAnotherProgramHasDeletedOne() {
    writeOutside("d/f", 1);
    server.client().deleteObject(r -> r.bucket(bucket).key("some/root/d/f"));
    if (!kind.has(Limit.REAL_DIRECTORIES)) {
      directory("d");
    }
    assertThat(present("d").isDirectory()).isTrue();
  }

  @Override
  protected void linkOutside(String path, String target) {
    throw new UnsupportedOperationException();
  }
}
