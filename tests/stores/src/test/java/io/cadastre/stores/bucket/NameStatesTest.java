package io.cadastre.stores.bucket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.AttributeChanges;
import io.cadastre.client.BucketKeys;
import io.cadastre.client.CallerIdentity;
import io.cadastre.client.DeleteOptions;
import io.cadastre.client.FeedIterator;
import io.cadastre.client.FeedOptions;
import io.cadastre.client.FileOptions;
import io.cadastre.client.KeyQuery;
import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.MountChanges;
import io.cadastre.client.Page;
import io.cadastre.client.Served;
import io.cadastre.core.api.FeedStart;
import io.cadastre.core.api.proto.KeyPage;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.testing.Checkout;
import io.cadastre.server.state.mount.NameState;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs each cell of the table "States of a name" in docs/internals/sync-rules.md. */
class NameStatesTest extends AbstractKeysTest {
  private static final String DIRECTORY = "/m/d";
  private static final String PATH = "/m/d/n";
  private static final String KEY = "d/n";
  private static final String NEW_CONTENTS = "x".repeat(77);

  private String state;

  static Stream<Arguments> cells() throws IOException {
    List<List<String>> rows =
        Files.readAllLines(Checkout.ROOT.resolve("docs/internals/sync-rules.md")).stream()
            .dropWhile(line -> !line.startsWith("| Operation |"))
            .takeWhile(line -> line.startsWith("|"))
            .map(line -> Stream.of(line.substring(1).split("\\|")).map(String::strip).toList())
            .toList();
    List<String> states = rows.get(0).subList(1, rows.get(0).size());
    assertThat(states)
        .map(name -> name.toUpperCase(Locale.ROOT).replace(' ', '_'))
        .containsExactlyElementsOf(Stream.of(NameState.values()).map(Enum::name).toList());
    return rows.stream()
        .skip(2)
        .flatMap(row ->
            IntStream.range(0, states.size())
                .mapToObj(
                    column -> Arguments.of(row.get(0), states.get(column), row.get(column + 1))));
  }

  @ParameterizedTest(name = "{0}, {1}: {2}")
  @MethodSource("cells")
  void anOperationDoesWhatTheTableSays(String operation, String column, String expected) {
    state = column;
    prepare();

    String found =
        switch (operation) {
          case "Listing" -> listing();
          case "Lookup" -> client.exists(PATH).value() ? "found" : "not found";
          case "Event for a new object" -> event();
          case "Mark" -> mark();
          case "Permission check" -> permissions(KEY);
          case "Delete" -> change(() -> deleteTree(PATH));
          case "Checked delete of its directory" -> change(() -> deleteTree(DIRECTORY));
          case "Rename" -> change(() -> client.rename(PATH, "/m/moved", false));
          case "Rename of its directory" -> renameDirectory();
          case "Feed" -> feed();
          case "Gateway page" -> gatewayPage();
          default -> throw new AssertionError("no test for the row " + operation);
        };

    assertThat(found).isEqualTo(expected);
  }

  /** Gives the name its state. If it can have permissions of its own, they are private. */
  private void prepare() {
    startWith("top", "d/other");
    switch (state) {
      case "Present", "Excluded" -> putPrivate(KEY, 0600);
      case "Not loaded" -> put(KEY);
      case "Kept" -> {
        putPrivate(KEY + "/f", 0700);
        bucket.remove(ROOT + KEY + "/f");
      }
      case "Incomplete" -> client.createFile(PATH, FileOptions.DEFAULT.withMode(0600));
      case "Skipped" -> Stream.of(KEY, KEY + "/f").forEach(this::put);
      default -> assertThat(state).isEqualTo("Absent");
    }
    if (state.equals("Excluded")) {
      client.updateMount("/m", MountChanges.NONE.withSet(Map.of("exclude", "n")));
    }
    if (!state.equals("Not loaded")) {
      load("/m", ALL.withForce(true));
    }
  }

  private void putPrivate(String key, int mode) {
    put(key);
    client.setAttributes(PATH, AttributeChanges.NONE.owner("alice").mode(mode));
  }

  /** Ends the state, if it is one that ends without a change of the store. */
  private void end() {
    if (state.equals("Excluded")) {
      client.updateMount("/m", MountChanges.NONE.withRemove(List.of("exclude")));
    } else if (state.equals("Incomplete")) {
      client.delete(PATH, DeleteOptions.DEFAULT.withCadastreOnly(true));
    }
  }

  private Page list() {
    try (ListStream pages = client.list(DIRECTORY, ListOptions.DEFAULT)) {
      return pages.next();
    }
  }

  private String listing() {
    Page page = list();
    return visibility(
        page.served(), page.entries().stream().anyMatch(entry -> entry.getName().equals("n")));
  }

  private static String visibility(Served served, boolean shown) {
    if (served.skippedEntries() > 0) {
      return "reported";
    }
    return shown ? "shown" : "omitted";
  }

  private boolean showsNewObject() {
    return list().entries().stream().anyMatch(entry -> entry.getSize() == NEW_CONTENTS.length());
  }

  private String event() {
    write(ROOT + KEY, NEW_CONTENTS);
    client.invalidate(List.of(PATH), false);
    if (showsNewObject()) {
      return "shown";
    }
    end();
    return showsNewObject() ? "shown at the end" : listing();
  }

  /** Whether a read sees an object that nobody has announced. */
  private String mark() {
    write(ROOT + KEY, NEW_CONTENTS);
    if (showsNewObject()) {
      return "none";
    }
    end();
    return showsNewObject() ? "covers it until the end" : "covers it";
  }

  /** The directory is public, so only the entry's own permissions can refuse bob. */
  private String permissions(String key) {
    BucketKeys bob = keysOf(client.withCaller(new CallerIdentity("bob", List.of())), "/m");
    try {
      bob.checkRead(state.equals("Kept") ? key + "/f" : key).join();
      return "its directory's";
    } catch (CompletionException e) {
      assertThat(e).cause().hasMessageStartingWith("Permission denied");
      return "its own";
    }
  }

  private String change(Runnable call) {
    List<String> before = files();
    try {
      call.run();
    } catch (MetadataException e) {
      assertThat(files()).isEqualTo(before);
      return e.code() == ErrorCode.NOT_FOUND ? "not found" : "refused";
    }
    if (!client.exists(DIRECTORY).value()) {
      return "done";
    }
    return switch (listing()) {
      case "omitted" -> "done";
      case "shown" -> "uncovers it";
      default -> "still reported";
    };
  }

  /** The object, the entry and the permissions move together, as far as the name has them. */
  private String renameDirectory() {
    String permissions = permissions(KEY);
    client.rename(DIRECTORY, "/m/e", false);
    assertThat(files()).noneMatch(key -> key.startsWith(ROOT + "d/"));
    assertThat(permissions("e/n")).isEqualTo(permissions);
    return files().contains(ROOT + "e/n") || client.exists("/m/e/n").value() ? "moved" : "nothing";
  }

  private String feed() {
    client.feeds().create("/m", FeedOptions.DEFAULT);
    List<String> paths = new ArrayList<>();
    FeedIterator changes = client.feeds().changes("/m", FeedStart.EXISTING);
    changes.forEachRemaining(change -> paths.add(change.getPath()));
    return visibility(changes.served(), paths.contains(PATH));
  }

  private String gatewayPage() {
    KeyQuery query = KeyQuery.of("d/").withDelimiter("/");
    KeyPage.Outcome outcome =
        await().until(() -> page(query).getOutcome(), found -> found != KeyPage.Outcome.DUE);
    return outcome == KeyPage.Outcome.SERVED ? "served" : "forwarded";
  }
}
