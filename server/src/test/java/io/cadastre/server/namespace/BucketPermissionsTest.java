package io.cadastre.server.namespace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.AttributeChanges;
import io.cadastre.client.CallerIdentity;
import io.cadastre.client.DirectoryOptions;
import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountChanges;
import io.cadastre.client.MountOptions;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.mount.MountOption;
import io.cadastre.server.badinput.Shell;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.ufs.spi.StoreEvents;
import io.cadastre.ufs.testing.MemoryStore;
import io.cadastre.ufs.testing.MemoryUnderFileSystemFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Teams share a store without owners, such as a bucket. */
@Timeout(300)
class BucketPermissionsTest {
  private static final ReadOptions SYNCED = ReadOptions.DEFAULT.withSyncIntervalMillis(0);
  private static final MountOptions OPEN = MountOptions.DEFAULT.withMode(0755);
  private static final AttributeChanges TEAM =
      AttributeChanges.NONE.owner("etl").group("sales").mode(02770);

  private static TestMaster master;
  private static MetadataClient admin;
  private static Shell shell;

  private final String name = "bucket-" + UUID.randomUUID();
  private final String top = "/" + name;
  private final MemoryStore store =
      MemoryStore.named(name).setOwnership(false).setDirectories(false);

  enum Sync {
    LOOKUP,
    LISTING,
    DESCENT,
    FLAT,
    EVENT
  }

  @BeforeAll
  static void start(@TempDir Path directory) {
    master = TestMaster.in(directory).withInMemoryJournal().start();
    admin = master.client();
    shell = new Shell(directory, master.address());
  }

  @AfterAll
  static void stop() {
    master.close();
  }

  @AfterEach
  void forget() {
    if (admin.listMounts().value().getMountsCount() > 0) {
      admin.unmount(top);
    }
    MemoryStore.forget(name);
  }

  private void mountAndLoad(MountOptions options) {
    store.write("table/day=1/f", 1);
    store.write("zone/f", 1);
    admin.mount(top, store.uri(), options);
    load();
  }

  private void load() {
    assertThat(shell.run("fs", "load-metadata", "-R", "-F", top).exit()).isZero();
  }

  private String ownership(String path) {
    FileStatus status = admin.getStatus(top + path).value();
    return String.format(
        Locale.ROOT, "%s:%s %o", status.getOwner(), status.getGroup(), status.getMode());
  }

  private static void list(MetadataClient client, String path) {
    try (ListStream pages = client.list(path, ListOptions.DEFAULT.withRead(SYNCED))) {
      pages.forEachRemaining(page -> {});
    }
  }

  private static MetadataClient as(String user, String... groups) {
    return admin.withCaller(new CallerIdentity(user, List.of(groups)));
  }

  private static void assertRefused(ThrowingCallable call, ErrorCode code) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(MetadataException.class, e -> assertThat(e.code()).isEqualTo(code));
  }

  @Test
  void aMountWithoutAModeIsPrivateUntilThePrintedCommandSharesIt() {
    store.write("table/f", 1);
    String said = shell.run("fs", "mount", "--group=sales", top, store.uri()).succeeds().err();
    list(admin, top + "/table");
    store.write("later/f", 1);

    assertThat(said).contains("mode 0700", "`cadastre fs chmod -R g+rX " + top + "`");
    assertRefused(() -> list(as("bob", "sales"), top), ErrorCode.PERMISSION_DENIED);

    shell.run("fs", "chmod", "-R", "g+rX", top).succeeds();

    list(as("bob", "sales"), top + "/later");
    assertThat(Stream.of("/table/f", "/later/f").map(this::ownership))
        .containsOnly("admin:sales 640");
    assertRefused(() -> list(as("eve"), top), ErrorCode.PERMISSION_DENIED);
  }

  @Test
  void aMountIsClosedFromTheStart() {
    store.write("table/f", 1);
    String said =
        shell
            .run("fs", "mount", "--owner=etl", "--group=sales", "--mode=750", top, store.uri())
            .succeeds()
            .err();

    assertThat(said)
        .contains(
            top
                + " (etl:sales, mode 0750) can be listed by the user etl, the group sales and"
                + " superusers.");
    assertRefused(() -> list(as("eve"), top), ErrorCode.PERMISSION_DENIED);
    list(as("bob", "sales"), top + "/table");
    assertThat(Stream.of("", "/table", "/table/f").map(this::ownership))
        .containsExactly("etl:sales 750", "etl:sales 750", "etl:sales 640");
  }

  @ParameterizedTest
  @CsvSource({
    "0755, all users.",
    "0705, all users except the group supergroup.",
    "0744, the user admin and superusers.",
    "0000, superusers only."
  })
  void aMountSaysWhoCanListIt(String mode, String listers) {
    MountOptions options = MountOptions.DEFAULT.withMode(Integer.parseInt(mode, 8));

    assertThat(admin.mount(top, store.uri(), options).value().getAccess())
        .endsWith("can be listed by " + listers);
  }

  @Test
  void aClosedDirectoryAboveTheMountIsMentioned() {
    admin.createDirectory(top, DirectoryOptions.DEFAULT.withMode(0750));

    assertThat(admin.mount(top + "/m", store.uri(), OPEN).value().getAccess())
        .endsWith("all users, if they can enter " + top + ".");
    admin.unmount(top + "/m");
  }

  @Test
  void chmodAndChownWorkOnAReadOnlyMountAndSurviveSyncs() {
    mountAndLoad(OPEN);

    shell.run("fs", "chown", "-R", "etl:sales", top + "/table").succeeds();
    as("etl").setAttributes(top + "/table/day=1/f", AttributeChanges.NONE.mode(0600));
    store.write("table/day=1/f", 2);
    load();

    assertThat(admin.getStatus(top + "/table/day=1/f").value().getSize()).isEqualTo(2);
    assertThat(Stream.of("/table", "/table/day=1/f").map(this::ownership))
        .containsExactly("etl:sales 755", "etl:sales 600");
    assertRefused(
        () -> as("eve").setAttributes(top + "/table", AttributeChanges.NONE.mode(0777)),
        ErrorCode.PERMISSION_DENIED);
    assertRefused(
        () -> admin.setAttributes(top + "/table", TEAM.mtimeMillis(1)), ErrorCode.READ_ONLY);
  }

  @Test
  void aReadOnlyMountOfAStoreWithOwnersStillRefusesThem() {
    store.setOwnership(true);
    mountAndLoad(MountOptions.DEFAULT);

    assertRefused(() -> admin.setAttributes(top + "/table", TEAM), ErrorCode.READ_ONLY);
    shell.run("fs", "chmod", "-R", "700", top + "/table").refuses(3, "read-only mount");
  }

  @ParameterizedTest
  @EnumSource(Sync.class)
  void whatASyncFindsInheritsFromItsDirectory(Sync sync) {
    store.setFlat(sync == Sync.FLAT);
    mountAndLoad(
        OPEN.withProperties(
            sync == Sync.EVENT ? Map.of(MemoryUnderFileSystemFactory.EVENTS, "true") : Map.of()));
    admin.setAttributes(top + "/table", TEAM);
    List<String> added = List.of("table/day=2/hour=0/f", "table/summary", "zone/g");

    for (String key : added) {
      store.write(key, 1);
      find(sync, key);
    }
    if (sync == Sync.DESCENT || sync == Sync.FLAT) {
      load();
    }

    assertThat(Stream.of("/table/day=2", "/table/day=2/hour=0").map(this::ownership))
        .containsOnly("etl:sales 2770");
    assertThat(added.stream().map(key -> ownership("/" + key)))
        .containsExactly("etl:sales 660", "etl:sales 660", "admin:supergroup 644");
    assertThat(ownership("/table/day=1")).isEqualTo("admin:supergroup 755");
  }

  private void find(Sync sync, String key) {
    if (sync == Sync.LOOKUP) {
      admin.getStatus(top + "/" + key, SYNCED);
    } else if (sync == Sync.LISTING) {
      for (int slash = key.indexOf('/'); slash > 0; slash = key.indexOf('/', slash + 1)) {
        list(admin, top + "/" + key.substring(0, slash));
      }
    } else if (sync == Sync.EVENT) {
      store.events().changed(key, StoreEvents.Scope.ENTRY);
      await().until(() -> admin.exists(top + "/" + key).value());
    }
  }

  @Test
  void anExistingMountInheritsOnlyOnceItGetsTheOption() {
    mountAndLoad(MountOptions.DEFAULT);
    admin.updateMount(top, MountChanges.NONE.withRemove(List.of(MountOption.INHERIT)));
    admin.setAttributes(top + "/table", TEAM);
    store.write("table/before/f", 1);
    load();

    shell.run("fs", "update-mount", "--option", "permissions.inherit=true", top).succeeds();
    store.write("table/after/f", 1);
    load();

    assertThat(Stream.of("/table/before", "/table/after").map(this::ownership))
        .containsExactly("admin:supergroup 755", "etl:sales 2770");
  }

  @Test
  void aNewMountCanOptOut() {
    mountAndLoad(
        MountOptions.DEFAULT.withMode(0700).withProperties(Map.of(MountOption.INHERIT, "false")));

    assertThat(Stream.of("", "/table").map(this::ownership))
        .containsExactly("admin:supergroup 700", "admin:supergroup 755");
  }

  /**
   * Covers {@code --owner}, {@code --group}, {@code --mode} or {@code permissions.inherit} with an
   * invalid value, or for a store that has owners. The error gives the expected form, or says to
   * change them in the store. The exit code is 2.
   */
  @Test
  @Tag("bad-input:mount.ownership")
  void invalidSettingsAreRefused() {
    shell.run("fs", "mount", "--owner", "a b", top, store.uri()).refuses(2, "owner");
    shell.run("fs", "mount", "--mode", "u+x", top, store.uri()).refuses(2, "octal digits");
    shell
        .run("fs", "mount", "--option", "permissions.inherit=yes", top, store.uri())
        .refuses(2, "expected true or false");
    store.setOwnership(true);
    shell.run("fs", "mount", "--mode", "700", top, store.uri()).refuses(2, "has its own");
    assertThat(admin.exists(top).value()).isFalse();

    assertThat(admin.mount(top, store.uri(), MountOptions.DEFAULT).value().getAccess()).isEmpty();
    shell
        .run("fs", "update-mount", "--option", "permissions.inherit=true", top)
        .refuses(2, "has its own");
  }
}
