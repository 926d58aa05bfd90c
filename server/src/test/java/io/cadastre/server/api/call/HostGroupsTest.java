package io.cadastre.server.api.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.testing.ManualTimeSource;
import io.cadastre.core.user.IdCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HostGroupsTest {
  private static final Duration TTL = Duration.ofMinutes(4);

  @TempDir private Path directory;
  private final ManualTimeSource time = new ManualTimeSource(0);
  private final Queue<Runnable> lookups = new ArrayDeque<>();

  private HostGroups groups(Duration timeout, Executor executor) {
    return new HostGroups(new IdCommand(directory + "/id", timeout), TTL, time, executor);
  }

  private HostGroups groups(Executor executor) {
    return groups(Duration.ofMinutes(1), executor);
  }

  private void idRuns(String script) throws IOException {
    Path id = Files.writeString(directory.resolve("id"), "#!/bin/sh\n" + script + "\n");
    Files.setPosixFilePermissions(id, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  private static void assertBusy(HostGroups groups) {
    assertThatThrownBy(() -> groups.groupsOf("bob"))
        .isInstanceOfSatisfying(
            MetadataException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.BUSY));
  }

  @Test
  void callsShareOneLookupAndNeverRunIt() throws IOException {
    idRuns("printf staff");
    HostGroups groups = groups(lookups::add);
    assertBusy(groups);
    CompletableFuture<?> lookup = groups.lookup("bob").orElseThrow();
    assertThat(lookup).isNotDone();
    lookups.remove().run();
    assertThat(lookup).isDone();
    assertThat(groups.groupsOf("bob")).containsExactly("staff");
    assertThat(lookups).isEmpty();
  }

  @Test
  void groupsAreRefreshedBeforeTheirTtlAndNeverUsedAfterIt() throws IOException {
    idRuns("printf staff");
    HostGroups groups = groups(lookups::add);
    assertBusy(groups);
    lookups.remove().run();
    idRuns("printf etl");
    time.advance(TTL.dividedBy(2));
    assertThat(groups.groupsOf("bob")).containsExactly("staff");
    lookups.remove().run();
    assertThat(groups.groupsOf("bob")).containsExactly("etl");
    time.advance(TTL);
    assertBusy(groups);
  }

  @Test
  void aFailingHostIsReportedAndNotTakenForAUserWithoutGroups() throws IOException {
    idRuns("printf staff");
    HostGroups groups = groups(Runnable::run);
    assertThat(groups.groupsOf("bob")).containsExactly("staff");
    Files.delete(directory.resolve("id"));
    time.advance(TTL.dividedBy(2));
    assertThat(groups.groupsOf("bob")).containsExactly("staff");
    assertThat(groups.failure()).isPresent();
    time.advance(TTL.dividedBy(2));
    assertBusy(groups);

    idRuns("printf etl");
    assertBusy(groups);
    time.advance(Duration.ofSeconds(2));
    assertThat(groups.groupsOf("bob")).containsExactly("etl");
    assertThat(groups.failure()).isEmpty();
  }

  @Test
  void aHangingLookupEnds() throws IOException {
    idRuns("exec sleep 600");
    assertThatThrownBy(() -> groups(Duration.ofMillis(50), Runnable::run).groupsOf("bob"))
        .hasMessageContaining("did not respond within 50 ms");
  }

  @Test
  void aFullQueueLeavesNothingToWaitFor() {
    HostGroups groups =
        groups(task -> {
          throw new RejectedExecutionException();
        });
    assertBusy(groups);
    assertThat(groups.lookup("bob")).isEmpty();
  }

  @Test
  void aNameIsNeverReadAsAUserIdOrAnOption() throws IOException {
    idRuns("case $* in '-un 0') echo root ;; '-un 4711') echo 4711 ;; *) printf wheel ;; esac");
    HostGroups groups = groups(Runnable::run);
    assertThat(groups.groupsOf("0")).isEmpty();
    assertThat(groups.groupsOf("--")).isEmpty();
    assertThat(groups.groupsOf("4711")).containsExactly("wheel");
  }

  @Test
  void aGroupWithoutANameDoesNotHideTheOthers() throws IOException {
    idRuns("printf 'staff\\0005000'; exit 1");
    assertThat(groups(Runnable::run).groupsOf("bob")).containsExactly("staff", "5000");
  }
}
