package io.cadastre.bench.bucket;

import java.time.Duration;

/** Lists the directories of the bucket through some system. Thread-safe. */
public interface Lister {
  /** Returns the number of files in a directory, whose path is relative to the bucket. */
  int files(String path, Duration syncInterval) throws Exception;
}
