package io.cadastre.server.namespace.listing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.MountOptions;
import io.cadastre.client.Page;
import io.cadastre.server.testing.TestMaster;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A listing that starts after a name syncs like any other. */
@Timeout(300)
class StartAfterTest {
  private static final Pattern NAME = Pattern.compile("\"path\":\"/m/d/([^\"]*)\"");

  private TestMaster master;
  private Path store;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    master = TestMaster.in(directory).caching().withInMemoryJournal().withHttp().start();
    store = directory.resolve("store");
    Files.createDirectories(store.resolve("d/b"));
    for (String name : List.of("a", "b/x", "b/y", "c")) {
      Files.createFile(store.resolve("d/" + name));
    }
    master.client().mount("/m", "file://" + store, MountOptions.DEFAULT);
  }

  @AfterEach
  void stop() {
    master.close();
  }

  private List<String> overHttp(String query) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(master.httpAddress().resolve("/v1/list?path=/m/d&" + query)).build();
    HttpResponse<String> response =
        HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return NAME.matcher(response.body()).results().map(name -> name.group(1)).toList();
  }

  @ParameterizedTest
  @ValueSource(strings = {"startAfter", "start-after"})
  void aFirstRequestLoadsTheDirectoryAndHonorsItsInterval(String field) throws Exception {
    assertThat(overHttp(field + "=a")).containsExactly("b", "c");
    Files.createFile(store.resolve("d/e"));
    assertThat(overHttp(field + "=a")).containsExactly("b", "c");
    assertThat(overHttp(field + "=/m/d/b&syncInterval=0")).containsExactly("c", "e");
  }

  @Test
  void aListingThatAReleasedClientResumesDoesNotSyncAgain() throws Exception {
    assertThat(overHttp("limit=1&sync-interval=0")).containsExactly("a");
    Files.createFile(store.resolve("d/e"));
    assertThat(overHttp("after=/m/d/a&sync-interval=0")).containsExactly("b", "c");
  }

  @Test
  void aRecursiveListingBeginsInsideASubdirectoryAndContinuesOverItsPages() {
    ListOptions options = ListOptions.DEFAULT.withStartAfter("b/x").withRecursive(true);
    List<String> paths = new ArrayList<>();
    try (ListStream pages = master.client().list("/m/d", options.withPageEntries(1))) {
      while (pages.hasNext()) {
        Page page = pages.next();
        assertThat(page.newerView()).isFalse();
        page.entries().forEach(entry -> paths.add(entry.getPath()));
      }
    }
    assertThat(paths).containsExactly("/m/d/b/y", "/m/d/c");
  }

  @Test
  void aPathOutsideTheDirectoryIsRefused() {
    try (ListStream pages =
        master.client().list("/m/d", ListOptions.DEFAULT.withStartAfter("/m/da"))) {
      assertThatThrownBy(pages::next).hasMessageContaining("/m/da is not below /m/d");
    }
  }
}
