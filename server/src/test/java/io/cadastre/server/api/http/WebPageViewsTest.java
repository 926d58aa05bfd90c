package io.cadastre.server.api.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.cadastre.client.AttributeChanges;
import io.cadastre.client.FeedOptions;
import io.cadastre.client.FileOptions;
import io.cadastre.client.LoadOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.core.api.proto.MountEntry;
import io.cadastre.core.api.proto.MountRequests;
import io.cadastre.core.config.FitnessCheck;
import io.cadastre.core.testing.Needs;
import io.cadastre.core.testing.Tool;
import io.cadastre.core.testing.Waits;
import io.cadastre.server.badinput.Shell;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.ufs.spi.StoreEvents;
import io.cadastre.ufs.testing.MemoryStore;
import io.cadastre.ufs.testing.MemoryUnderFileSystemFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The figures of the web page, and its use with a keyboard and on a phone. The tests share one
 * master and one browser, and each mounts its own store at /m.
 */
@Timeout(300)
@Needs({Tool.CHROMIUM, Tool.AXE_CORE})
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class WebPageViewsTest {
  private static final LoadOptions ALL = LoadOptions.DEFAULT.withRecursive(true);
  private static final MountOptions WRITABLE = MountOptions.DEFAULT.withWritable(true);

  private TestMaster master;
  private MetadataClient client;
  private Shell shell;
  private Chromium browser;
  private String storeName;
  private MemoryStore store;

  @BeforeAll
  void start(@TempDir Path directory) throws Exception {
    String otherChecks =
        Stream.of(FitnessCheck.values())
            .filter(check -> check != FitnessCheck.STORE)
            .map(FitnessCheck::toString)
            .collect(Collectors.joining(","));
    master =
        TestMaster.in(directory)
            .exact()
            .withHttp()
            .with("cadastre.master.fitness.disabled", otherChecks)
            .with("cadastre.master.fitness.timeout", "500ms")
            .start();
    client = master.client();
    shell = new Shell(directory, master.address());
    browser = new Chromium(master.httpAddress() + "/");
    browser.waitForText("#who", "Sign in");
  }

  @AfterAll
  void stop() {
    browser.close();
    master.close();
  }

  @BeforeEach
  void fillStore() {
    storeName = "page-" + UUID.randomUUID();
    store = MemoryStore.named(storeName);
    store.write("small/a", 1024);
    store.write("large/deep/b", 1_048_500);
    PageChecks.signIn(browser, "admin");
  }

  @AfterEach
  void unmount() {
    client.unmount("/m");
    MemoryStore.forget(storeName);
  }

  private void mountCached() {
    client.mount("/m", store.uri(), WRITABLE);
    client.setPolicy("/m", Map.of("cadastre.user.file.metadata.sync.interval", "1h"));
  }

  private MountEntry mount() {
    return client.listMountStates().value().getMounts(0);
  }

  /** Opens a view, even if it is the current one, and waits for its contents. */
  private void open(String view) {
    browser.value(
        "history.pushState(null, '', '#/" + view + "'), dispatchEvent(new Event('hashchange'))");
    browser.waitFor("document.querySelector('h1') !== null");
  }

  private List<String> sizes(String path) {
    open("sizes?path=" + path);
    return browser.text(".sizes tbody tr").lines().toList();
  }

  private void focus(String selector) {
    browser.waitFor("document.querySelector('" + selector + "').focus(), true");
  }

  @Test
  void whatIsNotLoadedIsNeverShownAsZero() {
    mountCached();
    open("sizes?path=/");
    assertThat(browser.text(".total")).startsWith("Size unknown");
    assertThat(sizes("/")).contains("m/ not loadedunknown–unknown");

    open("browse?path=/m");
    assertThat(browser.text("main")).containsPattern("Cached: compared with the store \\d+ s ago");
    assertThat(browser.text("#entries tbody .number > .soft")).contains("not counted");
    assertThat(browser.text("#entries")).doesNotContain("0 entries");
    assertThat(shell.run("fs", "ls", "-l", "/m").out()).doesNotContainPattern("(?m)^d\\S+ +0 ");
    assertThat(shell.run("fs", "stat", "/m/large").out()).doesNotContain("children:");

    open("browse?path=/m/small");
    assertThat(sizes("/m")).containsExactly("small/1.0 KB–1", "large/ not loadedunknown–unknown");
    assertThat(browser.text("caption")).contains("The largest one may not be loaded");

    client.loadMetadata("/m", ALL, progress -> {});
    assertThat(sizes("/m")).containsExactly("large/1.0 MB99.9%1", "small/1.0 KB<0.1%1");
    open("browse?path=/m");
    assertThat(browser.text("#entries")).contains("1 entry").doesNotContain("not counted");

    store.write("new/c", 1);
    client.loadMetadata("/m", LoadOptions.DEFAULT.withForce(true), progress -> {});
    assertThat(sizes("/m")).contains("large/1.0 MB–1", "new/ not loadedunknown–unknown");
  }

  @Test
  void theAgeOfAListingGrows() {
    client.mount("/m", store.uri(), WRITABLE);
    open("browse?path=/m");
    assertThat(browser.text("main")).contains("Exact: compared with the store");
    String age = "parseInt(document.querySelector('p time').textContent)";
    browser.waitFor(age + " > " + browser.value(age));
  }

  @Test
  void theSizesOfAnExactMountHaveTheirAge() {
    client.mount("/m", store.uri(), WRITABLE);
    client.count("/m");
    open("sizes?path=/");
    assertThat(browser.text("main")).containsPattern("comparison with the store was \\d+ s ago");
    assertThat(shell.run("fs", "mounts").out()).contains("2 files, 1 MB at the last sync");
  }

  @Test
  void browsingCountsLikeTheReadsOfAnyClient() {
    client.mount("/m", store.uri(), WRITABLE);
    open("browse?path=/m/small");
    await().until(() -> mount().getState().getBalance().getTotal().getListings() == 1);
    assertThat(mount().getState().getBalance().getTotal().getSaved()).isEqualTo(2);
  }

  @Test
  void lookingAtAFeedLeavesTheBalanceAlone() {
    client.mount("/m", store.uri(), WRITABLE);
    client.feeds().create("/m", FeedOptions.DEFAULT);
    client.createDirectory("/m/made");
    MountRequests before = mount().getState().getBalance().getTotal();

    open("feeds");
    browser.waitForText("#changes", "/m/made");
    MountRequests after = mount().getState().getBalance().getTotal();
    assertThat(after.getSaved()).isEqualTo(before.getSaved());
    assertThat(after.getSentOrDefault("read", 0)).isEqualTo(before.getSentOrDefault("read", 0));
    PageChecks.assertUsable(browser);
    client.feeds().remove("/m");
  }

  @Test
  void aStoreIsMarkedOnlyWhileItIsGone() {
    mountCached();
    client.loadMetadata("/m", ALL, progress -> {});
    store.setGone(true);
    shell.run("fs", "load-metadata", "-R", "--async", "/m").succeeds();
    open("");
    browser.waitForText(".mount .tag.bad", "unusable");
    browser.waitForText(".cares", "cannot read the store of /m");
    assertThat(shell.run("fs", "mounts").out()).contains("UNUSABLE");
    PageChecks.assertUsable(browser);
    open("loads");
    browser.waitForText("td.warn", "is gone");
    assertThat(browser.text("tbody")).containsPattern("/mLoad \\d+ by \\w+failed");
    PageChecks.assertUsable(browser);

    store.setGone(false);
    open("");
    browser.waitFor(
        "document.querySelector('.mount') !== null && !/unusable|cannot read|is gone/.test(document.body.textContent)");
  }

  @Test
  void aMountWithEventsShowsThemAndKeepsSelectedText() {
    client.mount(
        "/m",
        store.uri(),
        WRITABLE.withProperties(Map.of(MemoryUnderFileSystemFactory.EVENTS, "true")));
    await().atMost(Waits.TIMEOUT).until(() -> mount().getEvents().getGaps() > 0);
    open("");
    browser.waitForText(".mount", "No event has arrived yet");
    assertThat(browser.text(".mount")).contains("exact", "Sizeunknown");
    browser.value("getSelection().selectAllChildren(document.querySelector('.mount h2 span'))");

    store.write("small/new", 1);
    store.events().changed("small/new", StoreEvents.Scope.ENTRY);
    browser.waitForText(".mount", "last event");
    assertThat(browser.text(".mount")).doesNotContain("No event has arrived yet");
    assertThat(browser.value("getSelection().toString()")).isEqualTo(store.uri());
    PageChecks.assertUsable(browser);
  }

  @Test
  void theComparisonShowsTimesAndIsOfferedToThoseWhoMayRunIt() {
    mountCached();
    client.loadMetadata("/m", ALL, progress -> {});
    store.clock(() -> 4_102_444_800_000L);
    store.write("small/a", 1);
    store.write("small/a-long-name-of-a-new-file.parquet", 1);
    open("browse?path=/m");
    browser.click("button", "Compare the subtree");
    browser.waitForText("#differences", "Found 2 differences, apart from the time of 1 directory.");
    assertThat(browser.text("#differences")).contains("2100-01-01T00:00:00.000Z in the store");
    PageChecks.assertUsable(browser);

    PageChecks.signIn(browser, "ann");
    browser.waitForText("button", "Compare with the store");
    assertThat(browser.text("button")).doesNotContain("subtree");
  }

  @Test
  void unusualNamesHideNothing() {
    store.write("space /one", 1);
    store.write("space /two", 1);
    client.mount("/m", store.uri(), WRITABLE);
    client.createFile("/file", FileOptions.DEFAULT.withComplete(true));
    client.setAttributes(
        "/file", AttributeChanges.NONE.xattr("Size", ByteString.copyFromUtf8("XL")));
    open("browse?path=/file");
    assertThat(browser.text("dl")).contains("Size0 B (0 bytes)", "SizeXL");
    PageChecks.assertUsable(browser);

    open("browse?path=/m/typo");
    assertThat(browser.text("h1")).isEqualTo("Not found");
    focus("[name=path]");
    browser.type("/m/space ");
    browser.press("Enter");
    focus("[name=filter]");
    browser.type("two");
    browser.press("Enter");
    browser.waitForText("#entries", "1 name matches");
    assertThat(browser.value("document.activeElement.name")).isEqualTo("filter");
  }

  @Test
  void theKeyboardAndTheHistoryKeepThePosition() {
    IntStream.range(1000, 1450).forEach(i -> store.write("long/f" + i, i));
    mountCached();
    open("browse?path=/m/long");
    assertThat(browser.value("document.title")).isEqualTo("/m/long – Browse – Cadastre");
    focus(".skip");
    browser.press("Enter");
    browser.press("Tab");
    assertThat(browser.value("document.activeElement.ariaLabel + location.hash"))
        .isEqualTo("Root#/browse?path=/m/long");

    focus(".more button");
    browser.press("Enter");
    browser.waitForText(":focus", "f1200");
    browser.press("Tab");
    assertThat(browser.text(":focus")).isEqualTo("f1201");
    Object offset = browser.value("scrollY");
    browser.press("Enter");
    browser.waitForText("dl", "Fingerprint");
    browser.value("history.back()");
    browser.waitForText(":focus", "f1201");
    browser.waitFor("document.activeElement.matches('td a') && scrollY === " + offset);
    browser.value("window.old = true, location.reload()");
    browser.waitFor("!window.old && scrollY === " + offset);

    // The link is in the viewport, but under the header.
    browser.value("window.row = document.querySelectorAll('td a')[100]");
    browser.value("scrollBy(0, row.getBoundingClientRect().top - 10), row.focus()");
    browser.waitFor(
        "row.getBoundingClientRect().top >= document.querySelector('header').offsetHeight");

    focus("th:nth-child(2) a");
    browser.press("Enter");
    browser.waitForText("tbody tr:first-child", "f1449");
    assertThat(browser.text(":focus")).isEqualTo("Size");
  }

  @Test
  void theOtherViewsAreUsableToo() {
    mountCached();
    client.getStatus("/m/small/a");
    for (String view : List.of("sizes?path=/m", "top", "cluster")) {
      open(view);
      PageChecks.assertUsable(browser);
    }
  }
}
