package io.cadastre.server.namespace.through;

import static io.cadastre.server.namespace.through.WritableMount.code;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.InvalidProtocolBufferException;
import io.cadastre.client.Answer;
import io.cadastre.client.AttributeChanges;
import io.cadastre.client.DeleteOptions;
import io.cadastre.client.DirectoryOptions;
import io.cadastre.client.LoadOptions;
import io.cadastre.client.MountChanges;
import io.cadastre.client.MountOptions;
import io.cadastre.client.Operation;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.api.proto.Done;
import io.cadastre.core.api.proto.LoadType;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.testing.ManualTimeSource;
import io.cadastre.core.testing.Waits;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.PutMount;
import io.cadastre.journal.record.proto.StoreChanged;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.server.transaction.Failpoints;
import io.cadastre.ufs.spi.UfsException.Kind;
import io.cadastre.ufs.testing.StoreOperation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every change of a store is kept, under one name for its place, and nothing else is. */
class ChangedPlacesTest {
  private WritableMount mount;

  @BeforeEach
  void start(@TempDir Path directory) {
    mount = new WritableMount(directory, "2s");
  }

  @AfterEach
  void stop() {
    mount.close();
  }

  /** Paths in the store, with a star if all below may have changed. */
  private List<String> kept() {
    List<String> kept = new ArrayList<>();
    try (AppliedView view = mount.master.view();
        RowCursor rows = view.scan(Family.CHANGES, new byte[0], null)) {
      for (; rows.valid(); rows.next()) {
        StoreChanged change = StoreChanged.parseFrom(rows.value());
        assertThat(change.getRealm()).isEqualTo(mounted(view).getPlaceRealm());
        kept.add(change.getPath() + (change.getBelow() ? "/*" : ""));
      }
    } catch (InvalidProtocolBufferException e) {
      throw new AssertionError(e);
    }
    return kept;
  }

  private static PutMount mounted(AppliedView view) {
    return view.storedMount(view.mounts().all().iterator().next().mountId());
  }

  private String place() {
    return mount.client.listMounts().value().getMounts(0).getStorePlace();
  }

  @Test
  void everyKindOfChangeIsKeptWhereItHappened() {
    mount.client.createDirectory("/data/a/b", DirectoryOptions.DEFAULT.withParents(true));
    assertThat(kept()).containsExactly("a", "a/b");
    mount.file("/data/a/file", 1);
    mount.client.setAttributes("/data/a/file", AttributeChanges.NONE.mode(0600));
    mount.client.rename("/data/a/file", "/data/a/b/moved", false);
    mount.client.delete("/data/a/b/moved", DeleteOptions.DEFAULT);
    mount.client.delete("/data/a", DeleteOptions.DEFAULT.withRecursive(true));
    assertThat(kept().subList(2, kept().size()))
        .containsExactly("a/file", "a/file", "a/file/*", "a/b/moved/*", "a/b/moved", "a/*");
  }

  @Test
  void whatASyncFindsAndWhatIsRefusedIsNoChange() {
    mount.store.write("found/file", 1);
    mount.client.loadMetadata(
        "/data", LoadOptions.DEFAULT.withRecursive(true).withForce(true), progress -> {});
    assertThat(mount.exists("/data/found/file")).isTrue();
    mount.store.faults().on(StoreOperation.CREATE_DIRECTORY).fail(Kind.DENIED);
    assertThatThrownBy(() -> mount.client.createDirectory("/data/refused"))
        .isInstanceOf(MetadataException.class);
    assertThat(kept()).isEmpty();
  }

  @Test
  void aChangeIsKeptIfItsLeaderGoesBeforeItIsJournaled() throws Exception {
    Stops stops = new Stops();
    mount.master.stop();
    mount.master.withFailpoints(stops.at(Failpoints.Point.STORE_CHANGE_DONE)).start();
    CompletableFuture<Answer<Done>> answer =
        mount.client.submit(Operation.createDirectory("/data/new", DirectoryOptions.DEFAULT));
    stops.await(1);
    assertThat(kept()).isEmpty();
    mount.master.withFailpoints(Failpoints.NONE).restart();
    stops.release();
    answer.get(Waits.TIMEOUT_SECONDS, TimeUnit.SECONDS);
    assertThat(kept()).containsExactly("new");
  }

  @Test
  void aChangeThatIsGivenUpMayHaveChangedAllBelow() {
    mount.file("/data/from", 1);
    mount.file("/data/to", 1);
    int before = kept().size();
    mount.overtakeRenameTo("to");
    assertThat(code(() -> mount.client.rename("/data/from", "/data/to", true)))
        .isEqualTo(ErrorCode.OUTCOME_UNKNOWN);
    assertThat(kept().subList(before, kept().size())).containsExactly("from/*", "to/*");
  }

  @Test
  void theOldestAreForgottenWhenThereAreTooManyOrTheyAreTooOld() {
    ManualTimeSource time = new ManualTimeSource(System.currentTimeMillis());
    mount.master.stop();
    mount.master.with("cadastre.master.ufs.changes.max", "3").withClusterTime(time).start();
    for (String name : List.of("a", "b", "c", "d", "e")) {
      mount.client.createDirectory("/data/" + name);
    }
    await().until(() -> kept().equals(List.of("c", "d", "e")));
    time.advance(Duration.ofDays(8));
    await().until(() -> kept().isEmpty());
  }

  @Test
  void otherMountsOfThePlaceShowTheChangeToo() {
    mount.file("/data/a/file", 1);
    mount.client.mount("/again", mount.store.uri() + "/a", MountOptions.DEFAULT.withShared(true));
    ReadOptions once = ReadOptions.DEFAULT.withLoadType(LoadType.ONCE);
    assertThat(mount.client.getStatus("/again/file", once).value().getSize()).isEqualTo(1);
    assertThat(mount.client.exists("/again/new", once).value()).isFalse();
    mount.client.delete("/data/a/file", DeleteOptions.DEFAULT);
    mount.file("/data/a/new", 7);
    assertThat(mount.client.exists("/again/file", once).value()).isFalse();
    assertThat(mount.client.getStatus("/again/new", once).value().getSize()).isEqualTo(7);
  }

  @Test
  void aMountNamesItsStoreAndOneThatHasNoNameYetGetsIt() {
    String own = place();
    assertThat(own).startsWith("memory:");
    mount.client.updateMount("/data", MountChanges.NONE.withSet(Map.of("store.name", "lake")));
    assertThat(place()).startsWith("name:lake/");
    mount.client.updateMount("/data", MountChanges.NONE.withRemove(List.of("store.name")));
    assertThat(place()).isEqualTo(own);
    // As an earlier release has left it.
    PutMount row;
    try (AppliedView view = mount.master.view()) {
      row = mounted(view).toBuilder().clearPlaceRealm().clearPlacePath().build();
    }
    mount.master.journal(List.of(Records.of(row)));
    mount.master.restart();
    await().until(() -> place().equals(own));
  }

  @Test
  void theNameThatAllNfsTunnelsSharedIsReplaced() {
    String own = place();
    PutMount row;
    try (AppliedView view = mount.master.view()) {
      row = mounted(view).toBuilder().setPlaceRealm("nfs:127.0.0.1").build();
    }
    mount.master.journal(List.of(Records.of(row)));
    mount.master.restart();
    await().until(() -> place().equals(own));
  }
}
