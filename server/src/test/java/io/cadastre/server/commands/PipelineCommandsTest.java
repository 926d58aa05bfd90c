package io.cadastre.server.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.client.AttributeChanges;
import io.cadastre.client.MountOptions;
import io.cadastre.core.json.JsonReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** `fs wait` and `fs inventory`. */
class PipelineCommandsTest extends CommandsAgainstMaster {
  private List<Map<?, ?>> rows(String... words) {
    return fs(words)
        .out()
        .lines()
        .<Map<?, ?>>map(line -> (Map<?, ?>) JsonReader.read(line))
        .toList();
  }

  @Test
  void exitCodesTellATimeoutFromAnError() throws IOException {
    assertThat(tryFs("wait", "/w/marker", "--timeout", "1ms").exit()).isEqualTo(1);
    Files.createFile(store.resolve("marker"));
    assertThat(fs("wait", "/w/marker", "--timeout", "0").out()).isEmpty();
    assertThat(fs("wait", "/w/marker", "--json").out()).contains("\"storeUri\"");
    assertThat(tryFs("wait", "/w/marker", "--timeout", "soon").exit()).isEqualTo(2);
    assertThat(tryFs("wait", "/w/mark*").exit()).isEqualTo(2);
    assertThat(tryFs("wait", "/w/marker/below").exit()).isEqualTo(4);
    client.createFile("/incomplete");
    assertThat(tryFs("wait", "/incomplete", "--timeout", "0").exit()).isEqualTo(1);
  }

  @Test
  void anInventoryHasTheStoreUrisOfStat() throws IOException {
    Path inner = Files.createDirectory(directory.resolve("inner"));
    Files.createFile(inner.resolve("é \"%41\"\n"));
    client.mount("/w/inner", inner.toUri().toString(), MountOptions.DEFAULT);
    fs("mkdir", "/w/inner2", "/w2");
    List<Map<?, ?>> rows = rows("inventory", "/");
    assertThat(rows)
        .<Object>extracting(row -> row.get("path"))
        .contains("/w", "/w2", "/w/inner2", "/w/inner/é \"%41\"\n");
    for (Map<?, ?> row : rows) {
      String uri = client.getStatus((String) row.get("path")).value().getStoreUri();
      assertThat(row.get("storeUri")).isEqualTo(uri.isEmpty() ? null : uri);
    }
    assertThat(rows("inventory", "/w/inner/é \"%41\"\n")).hasSize(1).isSubsetOf(rows);
  }

  @Test
  void anInventoryHasAllPages() throws IOException {
    Path many = Files.createDirectory(store.resolve("many"));
    for (int i = 0; i < 2_100; i++) {
      Files.createFile(many.resolve("f" + i));
    }
    var said = fs("inventory", "/w/many");
    assertThat(said.out()).hasLineCount(2_100);
    assertThat(said.err()).contains("Exported 2,100 entries at state index");
    fs("rm", "-R", "--yes", "/w/many");
  }

  @Test
  void namesStayTextInASpreadsheet() throws IOException {
    fs("mkdir", "-p", "/csv/=a,\"b\"");
    client.setAttributes(
        "/csv/=a,\"b\"", AttributeChanges.NONE.owner("=1+1").group("007").mtimeMillis(1_000));
    Path file = directory.resolve("inventory.CSV");
    fs("inventory", "/csv", "--file", file.toString());
    assertThat(Files.readAllLines(file))
        .containsExactly(
            "\uFEFFpath,storeUri,type,size,modified,owner,group,incomplete",
            "\"/csv/=a,\"\"b\"\"\",,directory,0,1970-01-01T00:00:01.000Z,\"'=1+1\",\"'007\",false");
  }

  @Test
  void aFailedInventoryLeavesTheFileUnchanged(@TempDir Path output) throws IOException {
    fs("mkdir", "-p", "/partly/closed/secret");
    fs("chmod", "700", "/partly/closed");
    Path file = Files.writeString(output.resolve("old.jsonl"), "old");
    assertThat(tryFs("inventory", "/partly", "--user", "bob", "--file", file.toString()).exit())
        .isEqualTo(3);
    assertThat(tryFs("inventory", "/partly", "--file", output + "/a.parquet").exit()).isEqualTo(2);
    assertThat(tryFs("inventory", "/partly", "--csv", "--file", output.toString()).exit())
        .isEqualTo(2);
    assertThat(file).hasContent("old");
    assertThat(output.toFile().list()).containsExactly("old.jsonl");
  }
}
