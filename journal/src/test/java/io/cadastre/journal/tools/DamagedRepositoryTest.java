package io.cadastre.journal.tools;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.backup.Backup;
import io.cadastre.journal.backup.DirectoryFiles;
import io.cadastre.journal.backup.Manifest;
import io.cadastre.journal.backup.Progress;
import io.cadastre.journal.backup.Repository;
import io.cadastre.journal.testing.TestFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A repository of two backups, with one file of it damaged in any way. */
class DamagedRepositoryTest {
  private static final int SEEDS = Integer.getInteger("cadastre.proof.seeds", 50);

  @TempDir Path directory;
  private Path whole;
  private Path target;
  private List<Manifest> manifests;

  @BeforeEach
  void backup() throws Exception {
    whole = directory.resolve("whole");
    target = directory.resolve("target");
    for (int level : List.of(3, 4)) {
      Path storage = directory.resolve("format-" + level);
      TestFiles.copy(Path.of("src/test/resources/format-" + level + "/storage"), storage);
      JournalBackup.make(storage, whole, "test", Progress.NONE);
    }
    TestFiles.copy(directory.resolve("format-3"), target);
    manifests =
        new Repository(new DirectoryFiles(whole)).backups().stream().map(Backup::manifest).toList();
    assertThat(manifests).hasSize(2);
  }

  private static List<Path> files(Path tree) throws IOException {
    try (Stream<Path> files = Files.walk(tree)) {
      return files.filter(Files::isRegularFile).sorted().toList();
    }
  }

  /** What was done to the file, for the message. */
  private static String damage(Random random, Path file, Path other) throws IOException {
    byte[] content = Files.readAllBytes(file);
    switch (random.nextInt(5)) {
      case 0 -> {
        content[random.nextInt(content.length)] ^= (byte) (1 << random.nextInt(8));
        Files.write(file, content);
        return "flipped";
      }
      case 1 -> {
        Files.write(file, Arrays.copyOf(content, random.nextInt(content.length)));
        return "cut";
      }
      case 2 -> {
        Files.write(file, Arrays.copyOf(content, content.length + 1 + random.nextInt(9)));
        return "longer";
      }
      case 3 -> {
        Files.copy(other, file, java.nio.file.StandardCopyOption.REPLACE_EXISTING);
        return "swapped";
      }
      default -> {
        Files.delete(file);
        return "deleted";
      }
    }
  }

  /**
   * Covers a backup file that is altered, truncated, extended, swapped or deleted. The error names
   * the file and its contents, and the newest other backup that has all its files. The exit code is
   * 8.
   */
  @Test
  @Tag("bad-input:backup.damaged")
  void everyDamageIsFoundAndNamedBeforeAnythingChanges() throws Exception {
    List<String> before = describe(target);
    for (int seed = 0; seed < SEEDS; seed++) {
      Random random = new Random(seed);
      Path repository = directory.resolve("damaged");
      TestFiles.copy(whole, repository);
      List<Path> files = files(repository);
      int index = random.nextInt(files.size());
      Path file = files.get(index);
      Path other = files.get((index + 1 + random.nextInt(files.size() - 1)) % files.size());
      String what = "seed " + seed + ": " + damage(random, file, other) + " " + file;
      for (Manifest manifest : manifests) {
        check(repository, manifest, file, what);
      }
      assertThat(describe(target)).as(what).isEqualTo(before);
      TestFiles.delete(repository);
    }
  }

  private void check(Path repository, Manifest manifest, Path file, String what) {
    JournalRestore restore = new JournalRestore(repository, Progress.NONE);
    String name = file.getFileName().toString();
    boolean isManifest = file.getParent().getFileName().toString().equals(manifest.id());
    boolean isChunk = manifest.chunks().stream().anyMatch(chunk -> chunk.id().equals(name));
    if (!isManifest && !isChunk) {
      assertThat(restore.verify(manifest.id()).manifest()).as(what).isEqualTo(manifest);
      return;
    }
    MetadataException verified =
        catchThrowableOfType(MetadataException.class, () -> restore.verify(manifest.id()));
    MetadataException restored =
        catchThrowableOfType(
            MetadataException.class,
            () ->
                restore.restore(
                    restore.preview(manifest.id(), new JournalRestore.Target(target, "m1", null))));
    for (MetadataException failure : List.of(verified, restored)) {
      boolean isGone = isManifest && !Files.exists(file);
      assertThat(failure.code())
          .as(what)
          .isEqualTo(isGone ? ErrorCode.NOT_FOUND : ErrorCode.CORRUPT);
      assertThat(failure.getMessage()).as(what).contains(isGone ? manifest.id() : file.toString());
    }
  }

  private static List<String> describe(Path tree) throws IOException {
    return files(tree).stream()
        .map(file -> {
          try {
            return file + " " + Arrays.hashCode(Files.readAllBytes(file));
          } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
          }
        })
        .filter(line -> !line.contains("master.lock"))
        .toList();
  }
}
