package io.cadastre.server.commands;

import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.server.badinput.Said;
import io.cadastre.server.badinput.Shell;
import io.cadastre.server.testing.TestMaster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * One running master for the commands of a class, with a local store mounted writable at {@code
 * /w}. Each test works in directories of its own.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 300, unit = TimeUnit.SECONDS)
abstract class CommandsAgainstMaster {
  protected Path directory;
  protected Path store;
  protected TestMaster master;
  protected MetadataClient client;
  protected Shell shell;

  @BeforeAll
  void start(@TempDir Path temporary) throws IOException {
    directory = temporary;
    master = TestMaster.in(directory).start();
    client = master.client();
    shell = new Shell(directory, master.address());
    store = Files.createDirectories(directory.resolve("store"));
    client.mount("/w", store.toUri().toString(), MountOptions.DEFAULT.withWritable(true));
  }

  @AfterAll
  void stop() {
    master.close();
  }

  /** The loaded paths below this one never expire. */
  protected final void cache(String path) {
    client.setPolicy(path, Map.of("cadastre.user.file.metadata.sync.interval", "-1"));
  }

  /** Runs `cadastre fs`, which must succeed. */
  protected final Said fs(String... words) {
    return tryFs(words).succeeds();
  }

  /** Runs `cadastre fs`. */
  protected final Said tryFs(String... words) {
    String[] line = new String[words.length + 1];
    line[0] = "fs";
    System.arraycopy(words, 0, line, 1, words.length);
    return shell.run(line);
  }

  /** The paths below a directory, as `find` prints them. */
  protected final List<String> below(String path) {
    return fs("find", path).out().lines().toList();
  }
}
