package io.cadastre.server.namespace;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.client.AttributeChanges;
import io.cadastre.client.CallerIdentity;
import io.cadastre.client.DirectoryOptions;
import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.mount.MountOption;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.ufs.testing.MemoryStore;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Whose a mount is if its store, such as a bucket, has no owners, modes and times of its own. */
@Timeout(300)
class MountOwnerTest {
  private static final MountOptions WRITABLE = MountOptions.DEFAULT.withWritable(true);
  private static final ReadOptions COMPARED = ReadOptions.DEFAULT.withSyncIntervalMillis(0);

  private final String name = "owner-" + UUID.randomUUID();
  private final MemoryStore store =
      MemoryStore.named(name).setOwnership(false).setDirectories(false);
  private TestMaster master;
  private MetadataClient admin;

  @BeforeEach
  void start(@TempDir Path directory) {
    master = TestMaster.in(directory).caching().withInMemoryJournal().start();
    admin = master.client();
    store.write("f", 1);
    store.write("d/g", 1);
  }

  @AfterEach
  void stop() {
    master.close();
    MemoryStore.forget(name);
  }

  private FileStatus status(String path) {
    return admin.getStatus(path).value();
  }

  private static String owner(FileStatus status) {
    return status.getOwner() + ":" + status.getGroup();
  }

  /** Owner and group of what a directory has, by name. */
  private Map<String, String> owners(String path) {
    Map<String, String> owners = new HashMap<>();
    try (ListStream pages = admin.list(path, ListOptions.DEFAULT.withRead(COMPARED))) {
      pages.forEachRemaining(
          page -> page.entries().forEach(entry -> owners.put(entry.getName(), owner(entry))));
    }
    return owners;
  }

  @Test
  void theDirectoryThatWasThereKeepsItsOwnerAndTimesButNotItsMode() {
    admin.createDirectory("/own");
    admin.setAttributes(
        "/own",
        AttributeChanges.NONE.owner("alice").group("staff").mode(02750).mtimeMillis(86_400_000));
    long created = status("/own").getCreatedMillis();

    admin.mount("/own", store.uri(), WRITABLE);

    FileStatus mounted = status("/own");
    assertThat(owner(mounted)).isEqualTo("alice:staff");
    assertThat(mounted.getMode()).isEqualTo(0700);
    assertThat(mounted.getMtimeMillis()).isEqualTo(86_400_000);
    assertThat(mounted.getCreatedMillis()).isEqualTo(created);
    assertThat(owners("/own")).isEqualTo(Map.of("f", "alice:staff", "d", "alice:staff"));
    admin.withCaller(new CallerIdentity("alice", List.of())).createDirectory("/own/after");
  }

  @Test
  void aNewMountPointBelongsToWhoeverMounts() {
    admin.createDirectory("/top", DirectoryOptions.DEFAULT);
    admin.setAttributes("/top", AttributeChanges.NONE.group("staff"));

    admin.mount("/top/new", store.uri(), WRITABLE);

    assertThat(owner(status("/top/new"))).isEqualTo("admin:staff");
    assertThat(status("/top/new").getMtimeMillis()).isEqualTo(status("/top/new").getCtimeMillis());
    assertThat(owners("/top/new")).isEqualTo(Map.of("f", "admin:staff", "d", "admin:staff"));
  }

  @Test
  void anotherOwnerOfTheMountPointOwnsWhatIsFoundFromThenOn() {
    admin.mount("/m", store.uri(), WRITABLE.withProperties(Map.of(MountOption.INHERIT, "false")));
    owners("/m");
    admin.setAttributes("/m", AttributeChanges.NONE.owner("bob").group("lab"));
    store.write("later", 1);

    assertThat(owners("/m"))
        .containsEntry("later", "bob:lab")
        .containsEntry("f", "admin:supergroup");
    assertThat(owners("/m/d")).isEqualTo(Map.of("g", "bob:lab"));
  }

  @Test
  void aMountPointWithoutAnOwnerGetsOneWhenSomethingIsFound() {
    admin.mount("/m", store.uri(), WRITABLE);
    takeOwner("/m");
    assertThat(owner(status("/m"))).isEqualTo(":");

    assertThat(owners("/m")).isEqualTo(Map.of("f", "admin:supergroup", "d", "admin:supergroup"));
    assertThat(owner(status("/m"))).isEqualTo("admin:supergroup");
    assertThat(status("/m").getChildCount()).isEqualTo(2);
  }

  @Test
  void anEntryWithoutAnOwnerGetsTheMountPointsWhenItIsCompared() {
    admin.mount("/m", store.uri(), WRITABLE);
    owners("/m");
    takeOwner("/m/f");
    assertThat(owner(status("/m/f"))).isEqualTo(":");

    assertThat(owners("/m")).containsEntry("f", "admin:supergroup");
  }

  /** Makes a row as mounts of stores without owners have it in data of version 0.1.0. */
  private void takeOwner(String path) {
    try (AppliedView view = master.view()) {
      NamespacePath taken = NamespacePath.of(path);
      String last = taken.name();
      long parent = status(taken.parent().toString()).getId();
      byte[] row = view.get(Family.CHILDREN, KeyLayout.child(parent, last));
      InodeBody body = InodeRow.body(row).toBuilder().clearOwner().clearGroup().build();
      master.journal(
          List.of(
              Records.update(
                  parent,
                  last,
                  body.getId(),
                  InodeRow.withBody(row, 0, InodeRow.ctimeMillis(row), body))));
    }
  }
}
