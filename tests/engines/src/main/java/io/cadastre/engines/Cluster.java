package io.cadastre.engines;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The three masters of {@code cadastre local}, controlled through the command line.
 *
 * @param masters their HTTP addresses
 */
record Cluster(Path checkout, Path directory, String masters) {
  private static final Pattern CALLS =
      Pattern.compile(
          "(?m)^cadastre_(?:calls_micros_count\\{op=\"(?!list\"|list_keys)|mount_reads_total.*listing).* (\\d+)$");

  /** Sends SIGKILL to the leader, and returns when its process is gone. */
  void killLeader() {
    run("local", "kill", "--leader", "--dir", directory.toString());
  }

  /** Starts the masters that are down, and waits until the cluster serves. */
  void restart() {
    run("local", "start", "--dir", directory.toString());
  }

  /** Loads a tree that another program has written. */
  void load(String path) {
    run("fs", "load-metadata", "-R", "-F", path);
  }

  /** Makes the cluster cache a tree without a time limit, and loads it. */
  void cache(String path) {
    run("path-conf", "set", path, "cadastre.user.file.metadata.sync.interval=-1");
    load(path);
  }

  /** The calls and listings that all masters have served since they started. */
  long calls() throws IOException {
    long calls = 0;
    for (String master : masters.split(",")) {
      try (InputStream page = URI.create("http://" + master + "/metrics").toURL().openStream()) {
        Matcher count = CALLS.matcher(new String(page.readAllBytes(), StandardCharsets.UTF_8));
        while (count.find()) {
          calls += Long.parseLong(count.group(1));
        }
      }
    }
    return calls;
  }

  private void run(String... arguments) {
    List<String> command = new ArrayList<>();
    command.add(checkout.resolve("scripts/cadastre").toString());
    command.addAll(List.of(arguments));
    command.addAll(List.of("--timeout", "4m"));
    try {
      Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (process.onExit().join().exitValue() != 0) {
        throw new IOException(String.join(" ", command) + " failed: " + output);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
