package io.cadastre.stores.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.core.repository.ObjectLock;
import io.cadastre.core.repository.RepositoryFiles;
import io.cadastre.core.testing.Needs;
import io.cadastre.core.testing.Tool;
import io.cadastre.journal.backup.BackupReader;
import io.cadastre.journal.backup.DirectoryFiles;
import io.cadastre.journal.backup.EarlierFiles;
import io.cadastre.journal.backup.Progress;
import io.cadastre.journal.backup.Repository;
import io.cadastre.journal.backup.RepositoryCopy;
import io.cadastre.journal.backup.RestorePlan;
import io.cadastre.journal.backup.RestorePoint;
import io.cadastre.ufs.decorate.StoreRepository;
import io.cadastre.ufs.s3.RealS3;
import io.cadastre.ufs.s3.RealS3Server;
import io.cadastre.ufs.spi.UnderFileSystems;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.ObjectVersion;

/** A copy in a bucket of MinIO with Object Lock. */
@Needs(Tool.MINIO)
class LockedCopyTest {
  private static final Path SOURCE = Path.of("../../journal/src/test/resources/log-archive-1");
  private static final Duration WEEK = Duration.ofDays(7);
  private static RealS3Server server;
  private static Map<String, String> options;

  private final long now = System.currentTimeMillis();
  private final String bucket = "vault-" + UUID.randomUUID();
  private final S3Client s3 = server.client();
  private final RepositoryFiles copy =
      StoreRepository.open(
          new UnderFileSystems(), "s3://" + bucket + "/a+b c", options, Duration.ofMinutes(2));

  @BeforeAll
  static void start(@TempDir Path directory) throws IOException {
    server = RealS3.MINIO.start(directory);
    options = server.options();
    for (String secret : List.of("s3.access.key.id", "s3.secret.key")) {
      options.put(
          secret, "file:" + Files.writeString(directory.resolve(secret), options.get(secret)));
    }
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @AfterEach
  void close() {
    copy.close();
  }

  private void createBucket(boolean locked) {
    s3.createBucket(request -> request.bucket(bucket).objectLockEnabledForBucket(locked));
  }

  private ObjectLock lockOn(int day, ObjectLock.Mode mode) {
    return RepositoryCopy.lockFor(mode, WEEK, now + Duration.ofDays(day).toMillis());
  }

  private RepositoryCopy.Result run(Path source, ObjectLock lock) {
    RepositoryCopy.Settings settings =
        new RepositoryCopy.Settings(WEEK, Optional.ofNullable(lock), false, true);
    return new RepositoryCopy(new DirectoryFiles(source), copy, settings, Progress.NONE).run(now);
  }

  private List<ObjectVersion> versions() {
    return s3.listObjectVersionsPaginator(request -> request.bucket(bucket)).versions().stream()
        .filter(version -> !version.key().contains("copy-locks"))
        .toList();
  }

  private long lastWriteMillis() {
    return versions().stream()
        .mapToLong(it -> it.lastModified().toEpochMilli())
        .max()
        .orElseThrow();
  }

  private void assertLocked(ObjectLock lock) {
    assertThat(versions())
        .isNotEmpty()
        .allSatisfy(version -> {
          HeadObjectResponse head = s3.headObject(it -> it.bucket(bucket).key(version.key()));
          assertThat(head.objectLockRetainUntilDate()).isEqualTo(lock.until());
          assertThat(head.objectLockModeAsString()).isEqualTo(lock.mode().name());
        });
  }

  @Test
  void governanceLocksAreExtendedAndNeverReportedAsCompliance() {
    createBucket(true);
    run(SOURCE, lockOn(0, ObjectLock.Mode.GOVERNANCE));
    run(SOURCE, lockOn(4, ObjectLock.Mode.GOVERNANCE));
    assertThatThrownBy(() -> run(SOURCE, lockOn(4, ObjectLock.Mode.COMPLIANCE)))
        .hasMessageContaining("keep that mode");
    assertLocked(lockOn(4, ObjectLock.Mode.GOVERNANCE));
  }

  @Test
  void locksAreExtendedEvenWithoutASourceAndNeverWeakened(@TempDir Path empty) {
    createBucket(true);
    ObjectLock first = lockOn(0, ObjectLock.Mode.COMPLIANCE);
    assertThat(first.until()).isAfter(Instant.ofEpochMilli(now).plus(WEEK));
    run(SOURCE, first);
    assertLocked(first);
    assertThat(run(SOURCE, first).extendedLocks()).isZero();
    ObjectLock later = lockOn(4, ObjectLock.Mode.COMPLIANCE);
    run(empty, later);
    assertLocked(later);
    run(SOURCE, first);
    assertLocked(later);
    run(SOURCE, lockOn(8, ObjectLock.Mode.GOVERNANCE));
    assertLocked(lockOn(8, ObjectLock.Mode.COMPLIANCE));
  }

  @Test
  void theFilesOfARunWithoutLocksAreLockedByTheNextRun(@TempDir Path empty) {
    createBucket(true);
    ObjectLock lock = lockOn(0, ObjectLock.Mode.COMPLIANCE);
    run(empty, lock);
    run(SOURCE, null);
    run(SOURCE, lock);
    assertLocked(lock);
  }

  @Test
  void anEarlierViewReadsPastOverwritesAndDeleteMarkers() {
    createBucket(true);
    run(SOURCE, lockOn(0, ObjectLock.Mode.COMPLIANCE));
    Repository earlier = new Repository(new EarlierFiles(copy, lastWriteMillis()));
    for (ObjectVersion version : versions()) {
      assertThatThrownBy(() ->
              s3.deleteObject(
                  it -> it.bucket(bucket).key(version.key()).versionId(version.versionId())))
          .hasMessageContaining("WORM");
      s3.putObject(it -> it.bucket(bucket).key(version.key()), RequestBody.fromString("forged"));
      s3.deleteObject(it -> it.bucket(bucket).key(version.key()));
    }
    assertThat(new Repository(copy).summaries()).isEmpty();
    new BackupReader(earlier, earlier.find(""), Progress.NONE).verify();
    assertThat(RestorePlan.find(earlier, "", RestorePoint.END).end()).isEqualTo(116);

    assertThat(run(SOURCE, lockOn(0, ObjectLock.Mode.COMPLIANCE)).problems()).isEmpty();
    assertThat(new Repository(copy).find("")).isEqualTo(earlier.find(""));
  }

  @Test
  void versionsAreListedBeyondOnePage() throws IOException {
    createBucket(true);
    for (int i = 0; i < 520; i++) {
      copy.create("log/" + i, new byte[1]);
      copy.delete("log/" + i);
    }
    assertThat(copy.listAsOf("log", Long.MAX_VALUE)).hasSize(520);
  }

  @Test
  void aBucketWithoutObjectLockIsRefused() {
    createBucket(false);
    assertThatThrownBy(() -> run(SOURCE, lockOn(0, ObjectLock.Mode.COMPLIANCE)))
        .hasMessageContaining("has Object Lock enabled");
    assertThat(versions()).isEmpty();
  }
}
