package io.cadastre.bench.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;

/**
 * The names of a data lake: tables of daily partitions, with files named as Spark names them. A
 * path starts with a slash and is relative to the lake's root. File n is in partition n modulo the
 * number of partitions. Immutable.
 */
public final class Lake {
  public static final int FILES_PER_PARTITION = 20;

  private static final int PARTITIONS_PER_TABLE = 100;
  private static final LocalDate FIRST_DAY = LocalDate.of(2026, 1, 1);

  private final List<String> partitions = new ArrayList<>();

  Lake(int partitionCount) {
    for (int i = 0; i < partitionCount; i++) {
      partitions.add(
          "/warehouse/sales.db/table_%04d/day=%s"
              .formatted(i / PARTITIONS_PER_TABLE, FIRST_DAY.plusDays(i % PARTITIONS_PER_TABLE)));
    }
  }

  int partitions() {
    return partitions.size();
  }

  /** The number of files that exist before a run. Higher numbers name new files. */
  int files() {
    return partitions() * FILES_PER_PARTITION;
  }

  String partition(long number) {
    return partitions.get((int) (number % partitions()));
  }

  String file(long number) {
    SplittableRandom random = new SplittableRandom(number);
    UUID job = new UUID(random.nextLong(), random.nextLong());
    long task = 10_000 + number / partitions();
    return partition(number) + "/part-" + task + "-" + job + "-c000.snappy.parquet";
  }

  /** All directories below the root, each after its parent. */
  List<String> directories() {
    Set<String> all = new LinkedHashSet<>();
    for (String partition : partitions) {
      for (int end = partition.indexOf('/', 1); end > 0; end = partition.indexOf('/', end + 1)) {
        all.add(partition.substring(0, end));
      }
      all.add(partition);
    }
    return List.copyOf(all);
  }

  /** Creates the directories in a local directory. */
  void writeDirectories(Path root) throws IOException {
    for (String partition : partitions) {
      Files.createDirectories(Path.of(root + partition));
    }
  }

  /** Creates the directories, and the files with no contents. */
  void write(Path root) throws IOException {
    writeDirectories(root);
    for (int i = 0; i < files(); i++) {
      Files.createFile(Path.of(root + file(i)));
    }
  }
}
