package io.cadastre.server.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.cli.mount.UpgradedMounts;
import io.cadastre.client.DirectoryOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.core.api.proto.MountEntry;
import io.cadastre.server.badinput.Said;
import io.cadastre.server.badinput.Shell;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.ufs.spi.StoreEvents;
import io.cadastre.ufs.testing.MemoryStore;
import io.cadastre.ufs.testing.MemoryUnderFileSystemFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands that choose between an exact mount and a cache, and that name the choice. */
class MountFreshnessCommandsTest {
  private static final String PREFIX = "cadastre.user.file.metadata.";

  /** Each is a key without its prefix and a value, or empty. */
  private static final List<String> SETTINGS =
      List.of(
          "",
          "sync.interval=0",
          "sync.interval=1m",
          "sync.interval=-1",
          "sync.schedule=1h",
          "load.type=NEVER");

  @TempDir Path directory;
  private final List<String> stores = new ArrayList<>();
  private TestMaster master;
  private MetadataClient client;
  private Shell shell;

  private static Map<String, String> properties(String setting) {
    String[] parts = setting.split("=", 2);
    return setting.isEmpty() ? Map.of() : Map.of(PREFIX + parts[0], parts[1]);
  }

  private void start(String setting) {
    master = TestMaster.in(directory).withInMemoryJournal().with(properties(setting)).start();
    client = master.client();
    shell = new Shell(directory, master.address());
  }

  @AfterEach
  void stop() {
    master.close();
    stores.forEach(MemoryStore::forget);
  }

  private MemoryStore newStore() {
    stores.add("freshness-" + UUID.randomUUID());
    return MemoryStore.named(stores.get(stores.size() - 1));
  }

  private Said setInterval(String interval, String path) {
    return shell.run("fs", "update-mount", "--sync-interval", interval, path);
  }

  @Test
  void aMountIsExactUntilItsOwnerChoosesACacheAndAgainAfterwards() {
    start("");
    MemoryStore store = newStore();
    String exact =
        "/m is exact: each read checks the store. A cache needs working store events, or `cadastre fs"
            + " update-mount --sync-interval 1m /m`.\n";
    assertThat(shell.run("fs", "mount", "/m", store.uri()).succeeds().err()).endsWith(exact);
    assertThat(shell.run("fs", "ls", "/m").out()).isEmpty();

    assertThat(setInterval("1h", "/m").succeeds().err())
        .isEqualTo("/m caches metadata for up to 1h (policy /m).\n");
    store.write("new", 1);
    assertThat(shell.run("fs", "ls", "/m").out()).isEmpty();
    assertThat(setInterval("-1", "/m").succeeds().err())
        .contains("until a change is reported or synced");
    assertThat(setInterval("default", "/m").succeeds().err()).isEqualTo(exact);
    assertThat(setInterval("Default", "/m").succeeds().err()).isEqualTo(exact);
    assertThat(shell.run("fs", "ls", "/m").out()).contains("new");

    client.setPolicy("/m", properties("sync.schedule=1h"));
    assertThat(setInterval("0", "/m").succeeds().err())
        .isEqualTo("/m is exact: each read checks the store (policy /m).\n");
    assertThat(setInterval("default", "/m").succeeds().err())
        .isEqualTo("/m caches metadata for up to 2h (twice the period of the schedule).\n");
  }

  @Test
  void mountNamesTheCacheThatApplies() {
    start("sync.interval=10m");
    assertThat(shell.run("fs", "mount", "/a", newStore().uri()).succeeds().err())
        .contains("/a caches metadata for up to 10m (master: ");
    assertThat(
            shell
                .run("fs", "mount", "--sync-interval", "5m", "/b", newStore().uri())
                .succeeds()
                .err())
        .contains("/b caches metadata for up to 5m (policy /b).");
  }

  @Test
  void aRefusedCommandSetsNoInterval() {
    start("");
    shell
        .run("fs", "mount", "--sync-interval", "soon", "/m", newStore().uri())
        .refuses(2, "--sync-interval", "soon");
    mount("/m", "", false);
    client.createDirectory("/plain");

    setInterval("exact", "/m").refuses(2, "--sync-interval", "exact", "pass 0", "`default`");
    setInterval("1m", "/plain").refuses(4, "/plain");
    shell
        .run("fs", "update-mount", "--activate", "--all", "--sync-interval", "1m")
        .refuses(2, "--all");
    assertThat(client.listPolicies("").value().getPoliciesList()).isEmpty();
  }

  private MemoryStore mount(String path, String setting, boolean events) {
    MemoryStore store = newStore();
    client.mount(
        path,
        store.uri(),
        MountOptions.DEFAULT.withProperties(
            events ? Map.of(MemoryUnderFileSystemFactory.EVENTS, "true") : Map.of()));
    if (!setting.isEmpty()) {
      client.setPolicy(path, properties(setting));
    }
    return store;
  }

  private void awaitEvents(String path, String state) {
    await()
        .until(() ->
            client.listMounts().value().getMountsList().stream()
                .anyMatch(mount ->
                    mount.getPath().equals(path) && mount.getEvents().getState().equals(state)));
  }

  /** The reasons of the predicted changes, by mount. */
  private Map<String, String> predicted() {
    Map<String, String> reasons = new TreeMap<>();
    UpgradedMounts.of(client)
        .forEach(change ->
            reasons.put(
                change.mount().getPath(),
                (change.exact() ? "exact: " : "cached: ") + change.reason()));
    return reasons;
  }

  /** A mount has "was-exact" in its name if the interval 0 applies to it in release 0.5.0. */
  @ParameterizedTest
  @ValueSource(
      strings = {"", "sync.interval=-1", "sync.interval=1m", "sync.schedule=1h", "load.type=NEVER"})
  void theUpgradeNamesTheMountsThatTheMasterMakesExact(String ofMaster) {
    start(ofMaster);
    for (String setting : SETTINGS) {
      String top = "/" + (setting.endsWith("=0") ? "was-exact" : "with-" + setting);
      client.createDirectory(top + "/inheriting", DirectoryOptions.DEFAULT.withParents(true));
      if (!setting.isEmpty()) {
        client.setPolicy(top + "/inheriting", properties(setting));
      }
      mount(top + "/inheriting/m", "", false);
      mount(top + "/outer", setting, false);
      mount(top + "/outer/nested", "", false);
      mount(top + "/unproven", setting, true);
      MemoryStore working = mount(top + "/working", setting, true);
      awaitEvents(top + "/unproven", "unproven");
      awaitEvents(top + "/working", "unproven");
      working.events().changed("f", StoreEvents.Scope.ENTRY);
      awaitEvents(top + "/working", "working");
    }

    assertThat(
            UpgradedMounts.of(client).stream()
                .filter(UpgradedMounts.Change::exact)
                .map(change -> change.mount().getPath()))
        .containsExactlyElementsOf(
            client.listMountStates().value().getMountsList().stream()
                .filter(mount -> mount.getState().getExact())
                .map(MountEntry::getPath)
                .filter(path -> !path.contains("was-exact"))
                .toList());
    assertThat(shell.run("quorum", "check-upgrade").succeeds().out())
        .as("the masters run this release")
        .contains("no mount");
  }

  @Test
  void theUpgradeNamesAMountThatLosesAnInheritedPolicyUntilItHasAnInterval() {
    start("sync.interval=-1");
    mount("/outer", "sync.interval=0", false);
    mount("/outer/nested", "", false);
    assertThat(predicted())
        .isEqualTo(Map.of("/outer/nested", "cached: the policy of /outer no longer reaches it"));

    setInterval("0", "/outer/nested").succeeds();
    assertThat(predicted()).isEmpty();
  }
}
