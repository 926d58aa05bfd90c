package io.cadastre.hadoop.stack;

import java.util.stream.Stream;

/**
 * Recognizes an engine's task that reads a split. Hadoop's calls do not tell its retry from a new
 * reader of the whole file, but only the retry still relies on a length from a listing.
 */
public final class SplitReaders {
  /**
   * Parts of class names: of MapReduce and Hive, Spark's two scans, Trino and Presto, and Flink.
   */
  private static final String[] READERS = {
    "RecordReader", "FileScanRDD", "FilePartitionReader", "PageSource", "FileSourceSplitReader"
  };

  private SplitReaders() {}

  /** Whether one of them has made the current call. */
  public static boolean isCalling() {
    return CallStack.frames().stream()
        .anyMatch(frame ->
            frame.getMethodName().equals("getRecordReader")
                || Stream.of(READERS).anyMatch(frame.getClassName()::contains));
  }
}
