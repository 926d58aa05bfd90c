package io.cadastre.server.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.server.badinput.Said;
import io.cadastre.server.badinput.Shell;
import io.cadastre.server.testing.MasterCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Backs up three masters and restores them with the commands of docs/operating/backup.md. Only the
 * directories differ from the page.
 */
class DocumentedRestoreTest {
  private static final Path PAGE = Path.of("../docs/operating/backup.md");
  private static final String COMMAND = "cadastre ";

  @TempDir Path directory;

  /** The commands in the page's code blocks. */
  private static List<String> commands() throws IOException {
    return Files.readString(PAGE)
        .lines()
        .filter(line -> line.startsWith("    ") && line.strip().startsWith(COMMAND))
        .map(line -> line.strip().substring(COMMAND.length()))
        .toList();
  }

  private Said run(Shell shell, String command, String... more) {
    List<String> words =
        new ArrayList<>(
            List.of(
                command.replace("/backups", directory.resolve("backups").toString()).split(" ")));
    words.addAll(List.of(more));
    return shell.run(words.toArray(String[]::new)).succeeds();
  }

  @Test
  void theCommandsOfThePageBringThreeMastersBack() throws Exception {
    List<String> commands = commands();
    assertThat(commands)
        .containsExactly(
            "journal backup --init",
            "journal backup /backups",
            "journal backups /backups",
            "journal restore --from /backups --verify-only",
            "journal restore --from /backups",
            "journal restore --from /backups --to-time 10m",
            "fs update-mount --activate /data",
            "fs update-mount --activate --all --writable",
            "journal restore --from /backups --take-over");
    Files.createDirectory(directory.resolve("backups"));
    Path store = Files.createDirectory(directory.resolve("store"));
    Files.writeString(store.resolve("f"), "1");
    try (MasterCluster cluster = new MasterCluster(directory.resolve("old"));
        MetadataClient client = cluster.client()) {
      client.mount("/data", store.toString(), MountOptions.DEFAULT.withWritable(true));
      client.getStatus("/data/f");
      Shell shell = new Shell(directory, String.join(",", cluster.addresses()));
      commands.subList(1, 4).forEach(command -> run(shell, command));
    }
    Files.delete(store.resolve("f"));
    restore(commands.get(4));
    try (MasterCluster cluster = new MasterCluster(directory.resolve("new"))) {
      Shell shell = new Shell(directory, String.join(",", cluster.addresses()));
      assertThat(run(shell, "fs ls /data").out()).contains("/data/f");
      shell.run("fs", "mkdir", "/data/d").refuses(3, "is not active");
      run(shell, commands.get(7));
      run(shell, "fs mkdir /data/d");
      assertThat(store.resolve("d")).isDirectory();
      assertThat(cluster.halted()).isEmpty();
    }
  }

  /** The first master by the page's command, the others by the one that this prints. */
  private void restore(String command) {
    Shell shell = new Shell(directory, "");
    Path first = directory.resolve("new/m1");
    String printed =
        run(shell, command, "--dir", first.toString(), "--name", "m1", "--yes")
            .out()
            .lines()
            .filter(line -> line.startsWith("  cadastre "))
            .map(line -> line.substring("  cadastre ".length()))
            .findFirst()
            .orElseThrow();
    for (String name : List.of("m2", "m3")) {
      String line =
          printed
              .replace("NAME", name)
              .replace(first.toString(), first.resolveSibling(name).toString());
      shell.run((line + " --yes").split(" ")).succeeds();
    }
  }
}
