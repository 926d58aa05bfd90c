package io.cadastre.server.commands;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.client.AttributeChanges;
import io.cadastre.client.FileOptions;
import io.cadastre.client.Operation;
import io.cadastre.server.badinput.Said;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** How much `find`, `du` and `ls -R` read, and what they print for unusual subtrees. */
final class SubtreeCommandsTest extends CommandsAgainstMaster {
  private static final FileOptions FILE = FileOptions.DEFAULT.withParents(true).withComplete(true);

  private void file(String path, long size) {
    client.createFile(path, FILE);
    client.setAttributes(path, AttributeChanges.NONE.size(size));
  }

  @Test
  void findLoadsNothingBelowItsMaximumDepth() throws IOException {
    Files.createDirectories(store.resolve("deep/a/b/c"));
    fs("stat", "--sync-interval=0", "/w/deep");

    assertThat(fs("find", "/w/deep", "-maxdepth", "2").out()).isEqualTo("/w/deep/a\n/w/deep/a/b\n");
    assertThat(fs("ls", "--load-type=NEVER", "/w/deep/a/b").out()).isEmpty();
  }

  @Test
  void totalsSayWhenTheyLackWhatIsNotLoaded() throws IOException {
    Files.writeString(Files.createDirectories(store.resolve("half/known")).resolve("f"), "ab");
    Files.writeString(Files.createDirectories(store.resolve("half/unknown")).resolve("f"), "c");
    fs("stat", "--sync-interval=0", "/w/half");
    fs("ls", "/w/half", "/w/half/known");

    for (String command : List.of("du", "count")) {
      assertThat(fs(command, "--load-type=NEVER", "/w/half").err()).contains("not loaded");
      assertThat(fs(command, "--load-type=NEVER", "/w/half/known").err()).isEmpty();
    }
    assertThat(fs("du", "--json", "-c", "--load-type=NEVER", "/w/half").out().lines())
        .containsExactly(
            "{\"path\":\"/w/half/known\",\"bytes\":2,\"partial\":false}",
            "{\"path\":\"/w/half/unknown\",\"bytes\":0,\"partial\":true}",
            "{\"path\":\"total\",\"bytes\":2,\"partial\":true}");

    assertThat(fs("du", "/w/half").err()).isEmpty();
    assertThat(fs("count", "--json", "--load-type=NEVER", "/w/half").out())
        .contains("\"bytes\":3,\"partial\":false");
  }

  @Test
  void totalsSayWhenAPolicyBelowTheirTopPreventsALoad() throws IOException {
    Files.writeString(Files.createDirectories(store.resolve("top/open")).resolve("f"), "ab");
    Files.writeString(Files.createDirectories(store.resolve("top/shut/in")).resolve("f"), "c");
    fs("stat", "--sync-interval=0", "/w/top");
    fs("ls", "/w/top/shut");
    client.setPolicy("/w/top/shut", Map.of("cadastre.user.file.metadata.load.type", "NEVER"));

    assertThat(fs("count", "--json", "/w/top").out()).contains("\"bytes\":2,\"partial\":true");
    assertThat(fs("du", "--json", "/w/top").out().lines())
        .containsExactly(
            "{\"path\":\"/w/top/open\",\"bytes\":2,\"partial\":false}",
            "{\"path\":\"/w/top/shut\",\"bytes\":0,\"partial\":true}");

    assertThat(fs("count", "--json", "--load-type=ONCE", "/w/top").out())
        .contains("\"bytes\":3,\"partial\":false");
    assertThat(fs("count", "--json", "/w/top").out()).contains("\"bytes\":3,\"partial\":false");
  }

  @Test
  void findSeesANewFileBelowAnOldDirectoryThatIsNotLoaded() throws IOException {
    Path old = Files.createDirectories(store.resolve("aged/old"));
    Files.createFile(old.resolve("new"));
    Files.setLastModifiedTime(old, FileTime.fromMillis(1_000));
    fs("stat", "--sync-interval=0", "/w/aged");

    assertThat(fs("find", "/w/aged", "-maxdepth", "2", "-mtime", "-1").out())
        .isEqualTo("/w/aged/old/new\n");
  }

  @Test
  void unreadableDirectoriesAreReportedAndTheRestIsPrintedOnce() {
    // More than one page precedes the first refusal. As text, /u/a.b sorts before /u/a/z.
    client
        .batch(
            IntStream.range(0, 300)
                .mapToObj(i -> Operation.createFile("/u/a/many/" + i, FILE))
                .toList())
        .forEach(CompletableFuture::join);
    Stream.of("0/f", "a/private/secret", "a/z", "a.b", "private/secret", "z/f")
        .forEach(name -> file("/u/" + name, 10));
    fs("chmod", "700", "/u/a/private", "/u/private");
    List<String> visible = below("/u").stream().filter(path -> !path.endsWith("secret")).toList();

    assertThat(asBob("find /u")).isEqualTo(visible);
    assertThat(asBob("find /u -maxdepth 3")).isEqualTo(visible);
    assertThat(asBob("ls -R -C /u")).isEqualTo(visible);
    assertThat(asBob("du -s /u")).containsExactly("40 /u");
    assertThat(asBob("du -c /u"))
        .containsExactly("10 /u/0", "10 /u/a", "10 /u/a.b", "0 /u/private", "10 /u/z", "40 total");
    assertThat(tryFs("du", "-s", "/u/private/no", "--user=bob").refuses(3, "denied").out())
        .isEmpty();
  }

  private List<String> asBob(String command) {
    Said said = tryFs((command + " --user=bob").split(" "));
    assertThat(said.refuses(3, "denied: /u/a/private", "denied: /u/private").err()).hasLineCount(2);
    return said.out().replaceAll(" +", " ").lines().toList();
  }

  @Test
  void sortOrdersTheSizesOfDu() throws IOException {
    file("/s/a", 3L << 30);
    file("/s/b", 900 << 10);
    file("/s/c", 1_000);
    Path sizes = Files.writeString(directory.resolve("sizes"), fs("du", "-h", "/s").out());

    Process sort = new ProcessBuilder("sort", "-h", sizes.toString()).start();

    assertThat(new String(sort.getInputStream().readAllBytes(), UTF_8))
        .containsSubsequence("/s/c", "/s/b", "/s/a");
  }

  @Test
  void aSumThatDoesNotFitIsTheLargestNumber() {
    file("/huge/a", 3L << 61);
    file("/huge/b", 3L << 61);

    assertThat(client.count("/huge").value().getBytes()).isEqualTo(Long.MAX_VALUE);
    assertThat(fs("du", "-c", "/huge").out()).endsWith(Long.MAX_VALUE + " total\n");
    assertThat(fs("count", "-c", "/huge/*").out()).endsWith(Long.MAX_VALUE + " total\n");
    fs("mkdir", "/huge/closed");
    fs("chmod", "705", "/huge/closed");
    assertThat(fs("du", "-s", "/huge", "--user=bob").out()).isEqualTo(Long.MAX_VALUE + " /huge\n");
    fs("rm", "/huge/b");
    assertThat(client.count("/huge").value().getBytes()).isEqualTo(3L << 61);
  }
}
