package io.cadastre.server.namespace.through;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.Answer;
import io.cadastre.client.DeleteOptions;
import io.cadastre.client.DirectoryOptions;
import io.cadastre.client.Operation;
import io.cadastre.core.api.proto.Done;
import io.cadastre.core.testing.Waits;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.ufs.testing.FaultPlan;
import io.cadastre.ufs.testing.Gate;
import io.cadastre.ufs.testing.StoreOperation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A leader dies while its request is on the way to the store. It may arrive for an hour. */
class LateRequestsTest {
  @TempDir Path directory;
  private WritableMount mount;
  private final List<Gate> gates = new ArrayList<>();

  @BeforeEach
  void start() {
    mount = new WritableMount(directory, "1h");
  }

  @AfterEach
  void stop() {
    gates.forEach(Gate::release);
    mount.close();
  }

  private void failOver() {
    mount.master.kill();
    mount.master.start();
  }

  /** Holds the change's first request back, and returns the response of the next leader. */
  private Done interrupt(Operation<Done> change) throws Exception {
    return interrupt(change, FaultPlan.Rule::pause);
  }

  private Done interrupt(Operation<Done> change, Function<FaultPlan.Rule, Gate> pause)
      throws Exception {
    FaultPlan.Rule first =
        mount
            .store
            .faults()
            .on(
                StoreOperation.CREATE_DIRECTORY,
                StoreOperation.DELETE,
                StoreOperation.DELETE_RECURSIVE,
                StoreOperation.RENAME,
                StoreOperation.SET_ATTRIBUTES)
            .times(1);
    Gate gate = pause.apply(first);
    gates.add(gate);
    CompletableFuture<Answer<Done>> answer = mount.client.submit(change);
    gate.awaitArrival(Duration.ofSeconds(Waits.TIMEOUT_SECONDS));
    failOver();
    return answer.get(Waits.TIMEOUT_SECONDS, TimeUnit.SECONDS).value();
  }

  private void assertWaits(Operation<Done> change) {
    mount.status("/data");
    assertThatThrownBy(() -> mount.client.withRetries(false).call(change))
        .hasMessageContaining("may still reach the store");
  }

  @Test
  void theNextLeaderCompletesEachKindOfChange() throws Exception {
    for (Changes.Change change : new Changes(mount, "x").all) {
      // The writer of an incomplete file may still create the source, so that rename waits.
      if (!change.name().contains("without bytes")) {
        change.check().accept(interrupt(change.operation()));
      }
    }
    mount.assertAgree();
  }

  @Test
  void aNewDirectoryCanBeFilledButNotRemoved() throws Exception {
    interrupt(Operation.createDirectory("/data/a/b", DirectoryOptions.DEFAULT.withParents(true)));
    mount.file("/data/a/b/c/file", 1);
    mount.client.delete("/data/a/b/c", DeleteOptions.DEFAULT.withRecursive(true));
    mount.directory("/data/a/sibling");
    assertWaits(Operation.delete("/data/a/b", DeleteOptions.DEFAULT));
    assertWaits(Operation.rename("/data/a", "/data/other", false));
  }

  @Test
  void theSourceOfARenameStaysFreeThroughAnotherFailover() throws Exception {
    long id = mount.file("/data/t/from", 1).getId();
    interrupt(Operation.rename("/data/t/from", "/data/t/to", false));
    assertThat(mount.status("/data/t/to").getId()).isEqualTo(id);
    failOver();
    mount.file("/data/t/neighbor", 2);
    assertWaits(Operation.createDirectory("/data/t/from", DirectoryOptions.DEFAULT));
    assertWaits(Operation.delete("/data/t/to", DeleteOptions.DEFAULT));
  }

  @Test
  void aResentRequestCannotUndoWhatFollowsAnAppliedChange() throws Exception {
    mount.file("/data/file", 1);
    mount.file("/data/from", 1);
    interrupt(Operation.delete("/data/file", DeleteOptions.DEFAULT), FaultPlan.Rule::pauseAfter);
    assertWaits(Operation.createDirectory("/data/file", DirectoryOptions.DEFAULT));
    interrupt(Operation.rename("/data/from", "/data/to", false), FaultPlan.Rule::pauseAfter);
    assertWaits(Operation.createDirectory("/data/from", DirectoryOptions.DEFAULT));
    Operation<Done> mkdir = Operation.createDirectory("/data/new", DirectoryOptions.DEFAULT);
    interrupt(mkdir, FaultPlan.Rule::pauseAfter);
    assertWaits(Operation.delete("/data/new", DeleteOptions.DEFAULT));
    mount.file("/data/new/file", 2);
    mount.assertAgree();
  }

  @Test
  void aGuardEndsWithTheTimeoutOfTheRequest() throws Exception {
    mount.file("/data/file", 1);
    interrupt(Operation.delete("/data/file", DeleteOptions.DEFAULT));
    assertWaits(Operation.createDirectory("/data/file", DirectoryOptions.DEFAULT));
    mount.master.with("cadastre.master.ufs.deadline", "2s");
    failOver();
    mount.directory("/data/file");
    await()
        .until(() -> {
          try (AppliedView view = mount.master.view();
              RowCursor intents = view.scan(Family.INTENTS, new byte[0], null)) {
            return !intents.valid();
          }
        });
  }
}
