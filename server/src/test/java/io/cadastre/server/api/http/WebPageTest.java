package io.cadastre.server.api.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.client.AttributeChanges;
import io.cadastre.client.CallerIdentity;
import io.cadastre.client.DirectoryOptions;
import io.cadastre.client.FeedOptions;
import io.cadastre.client.FileOptions;
import io.cadastre.client.ListOptions;
import io.cadastre.client.LoadOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.client.Operation;
import io.cadastre.core.api.proto.GatewayInfo;
import io.cadastre.core.testing.Needs;
import io.cadastre.core.testing.Tool;
import io.cadastre.server.bootstrap.PlantedBug;
import io.cadastre.server.cluster.quorum.WarningCode;
import io.cadastre.server.testing.MasterCluster;
import io.cadastre.ufs.testing.Gate;
import io.cadastre.ufs.testing.MemoryStore;
import io.cadastre.ufs.testing.StoreOperation;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The page that every master serves. */
@Timeout(300)
class WebPageTest {
  private static final String MARKUP = "<img src=x onerror=\"window.ran=1\">";
  private static final int MAX_BYTES = 100 << 10;

  // m1, m2 and m3.
  private static final int SERVED = 0;
  private static final int KILLED = 1;
  private static final int KILLED_NEXT = 2;

  @Test
  void everyFileIsServedAndAllAreSmall() throws IOException {
    try (Stream<Path> files = Files.list(Path.of("src/main/resources/web"))) {
      List<String> names = files.map(file -> "/" + file.getFileName()).sorted().toList();
      assertThat(WebPage.routes().keySet())
          .containsExactlyInAnyOrderElementsOf(
              names.stream().map(name -> name.equals("/index.html") ? "/" : name).toList());
    }
    assertThat(
            WebPage.routes().values().stream()
                .mapToInt(file -> file.get().text().getBytes(StandardCharsets.UTF_8).length)
                .sum())
        .isLessThan(MAX_BYTES);
  }

  /** The code of a warning selects its command, and its text does not. */
  private static void checkTheCommandsOfWarnings(Chromium browser) {
    browser.value("import('./cares.js').then(module => window.problems = module.cares)");
    browser.waitFor("window.problems !== undefined");
    String problems =
        "problems({warnings: {unknown: {m3: 'frozen'}, warnings: ["
            + "{masters: ['m1', 'm2'], code: 'CERTIFICATE_EXPIRING', text: 'a backup disk'},"
            + "{masters: ['m2'], text: 'a certificate'}]}})";
    assertThat(browser.value(problems + ".map(p => p.text + ' | ' + p.command)"))
        .isEqualTo(
            List.of(
                "m1, m2: a backup disk | cadastre security check",
                "m2: a certificate | cadastre report",
                "m3: Cannot read this master's warnings: frozen | cadastre health"));
  }

  private static void checkTheWarningsOfOtherMasters(Chromium browser, MasterCluster cluster) {
    try (MetadataClient client = cluster.client()) {
      client.readOnly().turnOn("test", status -> {});
      browser.waitFor(
          "document.querySelector('.cares')?.textContent.includes('m1, m2, m3: The cluster has been read-only')");
      client.readOnly().turnOff();
    }
  }

  private static void checkFeeds(Chromium browser, MasterCluster cluster) {
    try (MetadataClient client = cluster.client()) {
      client.feeds().create("/data", FeedOptions.DEFAULT);
      browser.click("header a", "Feeds");
      client.createDirectory("/data/" + MARKUP);
      browser.waitFor("document.querySelector('#changes td.name') !== null");
      assertThat(browser.value("document.querySelector('#changes td.name').textContent"))
          .isEqualTo("/data/" + MARKUP);
    }
  }

  private static void checkTheChartOfSizes(Chromium browser) {
    String rows =
        "[...document.querySelectorAll('.sizes tbody tr')].map(row => row.cells[0].textContent + ' '"
            + " + row.querySelector('rect').getAttribute('width') + ' ' + row.cells[2].textContent)";
    browser.click("header a", "Sizes");
    browser.click(".sizes a", "data/");
    browser.waitFor("document.querySelector('.sizes a')?.textContent === 'in/'");
    assertThat(browser.value(rows))
        .isEqualTo(List.of("in/ 100% 4.0 KB", "private/ no access 0% unknown"));
    browser.value("location.hash = '#/sizes?path=/data/in&bars=1'");
    browser.waitFor("document.querySelector('.sizes .others') !== null");
    assertThat(browser.value(rows))
        .isEqualTo(List.of(MARKUP + " 100% 2.0 KB", "2 other entries 0% 2.0 KB"));
    assertThat(browser.value("document.querySelectorAll('main img').length + (window.ran ?? 0)"))
        .isEqualTo(0L);
  }

  /** The browser is signed in as ann, who is not a superuser. */
  private static void checkTopAndCancelling(Chromium browser, MasterCluster cluster) {
    String name = "page-" + UUID.randomUUID();
    MemoryStore store = MemoryStore.named(name);
    ScheduledExecutorService callers = Executors.newScheduledThreadPool(2);
    try (MetadataClient client = cluster.client()) {
      store.write("file", 1);
      client.mount("/slow", store.uri(), MountOptions.DEFAULT);
      Gate gate = store.faults().on(StoreOperation.LIST).pause();
      MetadataClient hostile = client.withCaller(new CallerIdentity(MARKUP, List.of()));
      callers.scheduleWithFixedDelay(
          () -> hostile.exists("/data/in/" + MARKUP), 0, 20, TimeUnit.MILLISECONDS);
      Future<?> listing =
          callers.submit(() -> hostile.list("/slow", ListOptions.DEFAULT).hasNext());

      browser.click("header a", "Top");
      browser.waitFor("document.querySelector('#users td')?.textContent.startsWith('<img')");
      browser.waitFor("document.querySelector('#paths td')?.textContent.includes('/in/<img')");
      browser.click("#paths a", "1");
      browser.waitFor("document.querySelector('#paths td')?.textContent === '/data'");
      browser.click("#running button", "Cancel");
      browser.click("#cancel-work button", "Cancel it");
      browser.waitFor("document.querySelector('#cancel-work').textContent.includes('denied')");
      assertThat(browser.value("document.querySelectorAll('img').length + (window.ran ?? 0)"))
          .as("only the logo")
          .isEqualTo(1L);

      browser.value("sessionStorage.setItem('cadastre.identity', 'admin')");
      browser.click("#cancel-work button", "Cancel it");
      assertThatThrownBy(listing::get).hasMessageContaining("cancelled by the user 'admin'");
      browser.waitFor("!document.querySelector('#cancel-work').open");
      browser.waitFor("document.querySelector('#running button') === null");
      gate.release();
    } finally {
      callers.shutdownNow();
      MemoryStore.forget(name);
    }
  }

  private static void checkTheLake(Chromium browser, MasterCluster cluster) {
    String name = "page-" + UUID.randomUUID();
    MemoryStore store = MemoryStore.named(name);
    String path = "/" + MARKUP;
    try (MetadataClient client = cluster.client()) {
      Map.of("a.csv", 30, "b.CSV", 10, "c[1].txt", 20).forEach(store::write);
      client.mount(path, store.uri(), MountOptions.DEFAULT);
      client.getStatus(path + "/a.csv");
      store.write("a.csv", 30);
      client.getStatus(path + "/a.csv");
      client.getStatus(path + "/a.csv");
      browser.click("header a", "Lake");
      browser.waitFor("document.querySelector('.mount')?.textContent.includes('3 lookups')");
      assertThat((String) browser.value("document.querySelector('.mount').textContent"))
          .contains(
              "exact: a sync on every access",
              "1 of ",
              "found an outside change in the last",
              "would have saved up to",
              "update-mount --sync-interval 1m");

      client.setPolicy(path, Map.of("cadastre.user.file.metadata.sync.interval", "-1"));
      for (int i = 3; i < 100; i++) {
        client.getStatus(path + "/a.csv");
      }
      client.call(
          Operation.announceGateway(
              GatewayInfo.newBuilder().setUrl(MARKUP).setPagesServed(1234).build()));

      browser.waitFor(
          "/0 listings, 100 lookups/.test(document.querySelector('.mount').textContent)"
              + " && document.querySelector('#gateways td') !== null");
      assertThat((String) browser.value("document.querySelector('.mount').textContent"))
          .contains(
              path, "cached: outside changes need a manual sync", "fewer than with the bare store");
      assertThat(
              browser.value(
                  "[...document.querySelectorAll('.mount rect.saved')].some(bar => bar.getBBox().height > 20)"))
          .isEqualTo(true);
      assertThat((String) browser.value("document.querySelector('#gateways').textContent"))
          .contains(MARKUP, "1,234");
      assertThat(browser.value("document.querySelectorAll('main img').length + (window.ran ?? 0)"))
          .isEqualTo(0L);

      browser.value("document.querySelector('.mount a').click()");
      checkSortingAndFiltering(browser);
      store.write(MARKUP, 1);
      store.write("a.csv", 31);
      browser.click("button", "Compare with the store");
      browser.waitFor(
          "document.querySelector('#differences').textContent.includes('Found 2 differences')");
      assertThat((String) browser.value("document.querySelector('#differences table').textContent"))
          .contains(
              MARKUP + "only in the store", "a.csvdiffers", "30 in Cadastre, 31 in the store");
      assertThat(browser.value("document.querySelectorAll('main img').length + (window.ran ?? 0)"))
          .isEqualTo(0L);
      client.unmount(path);
    } finally {
      MemoryStore.forget(name);
    }
  }

  private static void checkSortingAndFiltering(Chromium browser) {
    String names =
        "[...document.querySelectorAll('#entries td a')].map(a => a.textContent).join() === ";
    browser.waitFor(names + "'a.csv,b.CSV,c[1].txt'");
    browser.click("th a", "Size");
    browser.waitFor(names + "'a.csv,c[1].txt,b.CSV'");
    browser.click("th a", "Size");
    browser.waitFor(names + "'b.CSV,c[1].txt,a.csv'");
    for (Map.Entry<String, String> filter :
        List.of(
            Map.entry("*.csv", "b.CSV,a.csv"),
            Map.entry(" [1]", "c[1].txt"),
            Map.entry("a*.*s?", "a.csv"))) {
      browser.value(
          "document.querySelector('input[name=filter]').value = '" + filter.getKey() + "'");
      browser.click("form button", "Go");
      browser.waitFor(names + "'" + filter.getValue() + "'");
    }
  }

  private static void checkAnOutage(Chromium browser, MasterCluster cluster) {
    cluster.makeLeader(KILLED);
    MemoryStore store = MemoryStore.named("page-outage");
    store.write("a", 1);
    try (MetadataClient client = cluster.client()) {
      client.mount("/m", store.uri(), MountOptions.DEFAULT);
      client.setPolicy("/m", Map.of("cadastre.user.file.metadata.sync.interval", "1h"));
      // The page's listing then finds no change, so its mark reaches the follower late.
      client.loadMetadata("/m", LoadOptions.DEFAULT, _ -> {});
      client.invalidate(List.of("/m"), true);
    }
    browser.value("location.hash = '#/browse?path=/m'");
    browser.waitFor("/Cached: compared with the store \\d+ s ago/.test(document.body.textContent)");
    assertThat(browser.text("main")).doesNotContain("A sync is due");

    browser.click("header a", "Cluster");
    browser.waitForText("h1", "m2 is the leader; all 3 masters are healthy");
    cluster.kill(KILLED);
    browser.waitForText(".cares", "m2 is unreachable, and has been for at least");
    String silence =
        "Number(document.querySelector('.cares').textContent.match(/at least (\\d+) s/)[1])";
    browser.waitFor(silence + " > " + browser.value(silence));

    browser.click("header a", "Lake");
    browser.waitForText("main", "without the counts of m2");
    assertThat(browser.text("main")).contains("/m").doesNotContain("than with the bare store");
    browser.click("header a", "Cluster");

    cluster.kill(KILLED_NEXT);
    browser.waitForText("h1", "No leader");
    browser.click("header a", "Lake");
    browser.waitForText("h1", "No leader");
    browser.click("header a", "Browse");
    browser.waitFor("document.title.startsWith('Browse')");
    browser.waitForText("#outage", "No leader");
    assertThat(browser.text("main")).containsAnyOf("Loading", "Request failed");

    browser.click("header a", "Cluster");
    browser.waitForText("h1", "No leader");
    cluster.kill(SERVED);
    browser.waitForText("#outage", "This master is not responding. The page shows the state at");
    assertThat(browser.text("#outage a")).isEqualTo("m2\nm3");
    assertThat(browser.value("getComputedStyle(document.querySelector('main')).filter"))
        .isEqualTo("grayscale(1)");
    PageChecks.assertUsable(browser);
  }

  @Test
  void thePageNamesOnlyWarningCodesThatExist() throws IOException {
    String script = Files.readString(Path.of("src/main/resources/web/cares.js"));
    assertThat(
            Pattern.compile("(?m)^  ([A-Z_]+): ")
                .matcher(script)
                .results()
                .map(key -> key.group(1)))
        .isNotEmpty()
        .isSubsetOf(Stream.of(WarningCode.values()).map(Enum::name).toList());
  }

  @Test
  @Needs({Tool.CHROMIUM, Tool.AXE_CORE})
  void showsWhoLeadsAndNamesAsTextAndSignsInOnEnter(@TempDir Path directory) throws Exception {
    Map<String, String> http =
        Map.of(
            "cadastre.master.http.enabled",
            "true",
            "cadastre.master.ufs.deadline",
            "10m",
            "cadastre.master.metadata.sync.mark.delay",
            "1s");
    try (MasterCluster cluster = new MasterCluster(directory, PlantedBug.NONE, http)) {
      try (MetadataClient client = cluster.client()) {
        client.createDirectory("/data/in", DirectoryOptions.DEFAULT.withParents(true));
        for (String name : List.of(MARKUP, "x".repeat(255), "a\u202eb")) {
          client.createFile("/data/in/" + name, FileOptions.DEFAULT.withComplete(true));
          long size = name.equals(MARKUP) ? 2048 : 1024;
          client.setAttributes("/data/in/" + name, AttributeChanges.NONE.size(size));
        }
        client.createDirectory("/data/private", DirectoryOptions.DEFAULT.withMode(0700));
      }
      // Who leads may change on a busy machine.
      String port = cluster.place(SERVED).replaceFirst(".*:", "");
      try (Chromium browser = new Chromium("http://127.0.0.1:" + port + "/")) {
        browser.waitFor("document.querySelector('h1')?.textContent === 'No store is mounted'");
        browser.click("header a", "Cluster");
        browser.waitFor(
            "document.querySelector('h1')?.textContent.endsWith('3 masters are healthy')");
        browser.waitFor(
            "/^Activity of m1.* in the last"
                + " hour/.test(document.querySelector('#charts').textContent)");

        checkTheCommandsOfWarnings(browser);
        checkTheWarningsOfOtherMasters(browser, cluster);

        PageChecks.signIn(browser, "ann");
        browser.waitForText("#who", "Signed in as ann");
        PageChecks.typeIdentity(browser, "bob");
        browser.click("dialog button", "Cancel");
        browser.waitFor("!document.getElementById('identity').open");

        browser.click("header a", "Browse");
        browser.click("td a", "data");
        browser.waitFor("location.hash.endsWith('data')");
        browser.waitFor("document.querySelector('td a')?.textContent === 'in'");
        browser.value("document.querySelector('td a').focus()");
        browser.press("Enter");
        browser.waitFor("document.querySelectorAll('td a').length === 3");
        assertThat(browser.value("[...document.querySelectorAll('td a')].map(a => a.textContent)"))
            .isEqualTo(List.of(MARKUP, "a\\u202eb", "x".repeat(255)));
        assertThat(
                browser.value("document.querySelectorAll('main img').length + (window.ran ?? 0)"))
            .isEqualTo(0L);

        assertThat(browser.value("document.getElementById('who').textContent"))
            .isEqualTo("Signed in as ann");

        checkTheChartOfSizes(browser);
        checkTopAndCancelling(browser, cluster);
        checkFeeds(browser, cluster);

        checkTheLake(browser, cluster);
        checkAnOutage(browser, cluster);
      }
    }
  }
}
