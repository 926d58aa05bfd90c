package io.cadastre.server.cluster.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.api.proto.CheckStateResult;
import io.cadastre.core.api.proto.StateHashResult;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.server.cluster.quorum.Dialer;
import io.cadastre.server.cluster.quorum.StateChecks;
import io.cadastre.server.transaction.LeadershipOfOne;
import io.cadastre.ufs.spi.UnderFileSystems;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupSchedulerTest {
  private static final Duration DAY = Duration.ofDays(1);
  private static final UUID CLUSTER = UUID.randomUUID();
  private static final String GROUP = CLUSTER.toString();

  /** The first check fails as it does when the leader loses its term before it notices. */
  private static final class Checks implements StateChecks {
    int requested;

    @Override
    public CheckStateResult check(long timeoutMillis) {
      if (++requested == 1) {
        throw new MetadataException(ErrorCode.OUTCOME_UNKNOWN, "the term has ended");
      }
      return CheckStateResult.getDefaultInstance();
    }

    @Override
    public StateHashResult result(long stateIndex) {
      throw new AssertionError("not requested");
    }
  }

  @Test
  void onlyABackupThatHasStartedDelaysTheNextAttempt(@TempDir Path directory) throws IOException {
    Repositories.Place place =
        new Repositories.Place(
            "file://" + Files.createDirectory(directory.resolve("backups")), Map.of());
    Repositories repositories = new Repositories(new UnderFileSystems(), DAY, place, 1 << 20);
    MemberBackup.Maker maker = new MemberBackup.Maker("m1", "test", GROUP);
    Checks checks = new Checks();
    LeadershipOfOne one = new LeadershipOfOne(directory.resolve("master"));
    RepositoryClaim claim =
        new RepositoryClaim(repositories, CLUSTER, GROUP, one.leadership()::view);
    try (one;
        LogArchiver archiver = new LogArchiver(repositories, claim, GROUP, null, Duration.ZERO);
        MemberBackup own =
            new MemberBackup(maker, repositories, claim, () -> 0, () -> 1, index -> 0)) {
      BackupShelf shelf = new BackupShelf(repositories, GROUP, DAY, DAY, () -> true);
      Dialer dialer = new Dialer(Optional.empty());
      BackupScheduler scheduler =
          new BackupScheduler(
              "m1", place, DAY, claim, shelf, archiver, own, checks, List::of, dialer);

      scheduler.look(one.leadership());
      assertThat(shelf.failureWarnings()).singleElement().asString().contains("the term has ended");
      scheduler.look(one.leadership());
      assertThat(shelf.failureWarnings()).as("while the next attempt runs").isEmpty();
      assertThat(checks.requested).as("after a failed start").isEqualTo(2);

      scheduler.look(one.leadership());
      assertThat(checks.requested).as("after a start without a confirmed backup").isEqualTo(2);
      assertThat(shelf.failureWarnings()).hasSize(1);
      scheduler.look(one.leadership());
      assertThat(shelf.failureWarnings()).as("during the backoff").hasSize(1);
    } finally {
      repositories.close();
    }
  }
}
