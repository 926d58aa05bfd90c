package io.cadastre.stores.cost;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;

/** How the files of a lake are spread over directories. */
enum Shape {
  /** A table with one or two levels of partitions of similar size. */
  WIDE {
    @Override
    List<String> files(Random random, int count) {
      int filesEach = 1 + random.nextInt(random.nextBoolean() ? 8 : 80);
      int partitionsEach = random.nextBoolean() ? 1 : 2 + random.nextInt(23);
      String day = random.nextBoolean() ? "table/day=%d/" : "table/day=%05d/";
      List<String> files = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        int partition = i / filesEach;
        String hour = partitionsEach == 1 ? "" : "hour=" + partition % partitionsEach + "/";
        files.add(String.format(Locale.ROOT, day, partition / partitionsEach) + hour + part(i));
      }
      return files;
    }
  },

  /** Up to eight levels, with names whose order differs from the order of their keys. */
  DEEP {
    @Override
    List<String> files(Random random, int count) {
      List<String> directories = tree(random, 1 + count / (2 + random.nextInt(20)));
      List<String> files = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        files.add(directories.get(random.nextInt(directories.size())) + part(i));
      }
      return files;
    }
  },

  /** Two directories hold most files, among many small ones. */
  UNEVEN {
    @Override
    List<String> files(Random random, int count) {
      List<String> files = new ArrayList<>(DEEP.files(random, count / 10));
      files.addAll(WIDE.files(random, count / 10));
      List<String> large =
          random.ints(2, 0, files.size()).mapToObj(i -> Lake.directoryOf(files.get(i))).toList();
      while (files.size() < count) {
        files.add(large.get(random.nextInt(4) / 3) + part(files.size()));
      }
      return files;
    }
  },

  /** Random names, and no directory. */
  FLAT {
    @Override
    List<String> files(Random random, int count) {
      return random.longs(count).mapToObj(name -> Long.toHexString(name) + ".jpg").toList();
    }
  };

  private static final List<String> NAMES = List.of("a", "a-b", "a.c", "a0", "logs", "logs-old");
  private static final int MAX_DEPTH = 8;

  /** The relative paths of about this many files. */
  abstract List<String> files(Random random, int count);

  private static String part(int number) {
    return "part-" + number + (number % 3 == 0 ? ".json" : ".parquet");
  }

  private static List<String> tree(Random random, int size) {
    List<String> directories = new ArrayList<>(List.of(""));
    while (directories.size() < size) {
      String parent = directories.get(random.nextInt(directories.size()));
      if (parent.split("/").length < MAX_DEPTH) {
        directories.add(parent + NAMES.get(random.nextInt(NAMES.size())) + "/");
      }
    }
    return directories;
  }
}
