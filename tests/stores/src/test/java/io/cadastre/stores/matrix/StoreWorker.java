package io.cadastre.stores.matrix;

import com.google.gson.Gson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Serves the commands of {@code bench/matrix/store.py}. The arguments are the store and a scratch
 * directory.
 */
final class StoreWorker {
  private StoreWorker() {}

  static void main(String[] arguments) throws IOException {
    Path directory = Files.createDirectories(Path.of(arguments[1]));
    Store store =
        switch (arguments[0]) {
          case "bucket" -> new Store.Bucket(directory);
          case "hdfs" -> new Store.Hdfs(directory);
          default -> new Store.Disk(directory);
        };
    Requests.serve((_, command, path, argument) -> run(store, command, path, argument));
  }

  private static List<?> run(Store store, String command, String path, String argument)
      throws IOException {
    switch (command) {
      case "write" -> store.write(path, Integer.parseInt(argument));
      case "fill" -> {
        for (String line : Files.readAllLines(Path.of(argument))) {
          String[] words = line.split(" ", 2);
          store.write(path + "/" + words[0], Integer.parseInt(words[1]));
        }
      }
      case "remove" -> store.remove(path);
      case "latency" -> store.hasLatency = argument.equals("on");
      default -> {
        return switch (command) {
          case "size" -> List.of(store.size(path));
          case "requests" -> List.of(store.requests.sum());
          case "describe" -> List.of(new Gson().toJson(store.describe()));
          default -> throw new IllegalArgumentException("Unknown command: " + command);
        };
      }
    }
    return List.of();
  }
}
