package io.cadastre.engines;

import java.io.IOException;
import java.util.List;

/** A running engine. Only one is open at a time, and it runs one job at a time. */
interface Engine extends AutoCloseable {
  /** The jobs for {@code cadastre://}. */
  List<Job> jobs();

  /** The jobs for an S3 client, which takes its endpoint and key from {@link Place#endpoint}. */
  default List<Job> gatewayJobs() {
    return List.of();
  }

  @Override
  default void close() throws IOException {}
}
