package io.cadastre.stores;

import io.cadastre.ufs.s3.S3Server;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;

/**
 * What a check can do to the bucket of {@link StoresMain}, without a request. Directories are
 * relative to the tree that it prints as the store's URI.
 *
 * <pre>
 * fill DIRECTORY N   writes N objects, 1,000 in each subdirectory; each contains its own name
 * count DIRECTORY    replies with the number of objects, and of those that contain their name
 * hold N             lets N objects be copied or deleted, and makes later requests wait
 * holding            replies with true once these N are done
 * release            lets the requests continue
 * </pre>
 */
record BucketCommands(S3Server server) {
  private static final int OBJECTS_PER_DIRECTORY = 1_000;

  String run(String line) {
    String[] words = line.split(" ", -1);
    switch (words[0]) {
      case "fill" -> fill(prefix(words[1]), Integer.parseInt(words[2]));
      case "count" -> {
        return count(prefix(words[1]));
      }
      case "hold" -> server.holdAfter(Long.parseLong(words[1]));
      case "holding" -> {
        return String.valueOf(server.isHolding());
      }
      case "release" -> server.holdAfter(-1);
      default -> throw new IllegalArgumentException("unknown command: " + line);
    }
    return "ok";
  }

  private static String prefix(String directory) {
    return S3StoreFixture.PREFIX + "tree/" + directory + "/";
  }

  private void fill(String prefix, int objects) {
    for (int i = 0; i < objects; i++) {
      String name =
          String.format(Locale.ROOT, "day=%04d/part-%07d.parquet", i / OBJECTS_PER_DIRECTORY, i);
      server.write(prefix + name, bytes(name));
    }
  }

  private String count(String prefix) {
    Map<String, byte[]> objects = server.contents(prefix);
    long intact =
        objects.entrySet().stream()
            .filter(object -> Arrays.equals(object.getValue(), bytes(object.getKey())))
            .count();
    return objects.size() + " " + intact;
  }

  private static byte[] bytes(String name) {
    return name.getBytes(StandardCharsets.UTF_8);
  }
}
