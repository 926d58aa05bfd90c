package io.cadastre.stores.committer;

/** The ways in which Spark and MapReduce save a table. {@link Driver} makes their calls. */
enum Way {
  SQL_APPEND,

  /** Spark deletes the table before the job. */
  SQL_OVERWRITE,

  /** The job commits to a staging directory, and Spark then replaces each reported partition. */
  DYNAMIC_OVERWRITE,

  /**
   * The same with spark-hadoop-cloud before SPARK-56588, which gives the committer the table itself
   * and replaces no partition.
   */
  BROKEN_DYNAMIC_OVERWRITE,

  /** {@code saveAsNewAPIHadoopFile} */
  RDD_FILE,

  /** {@code saveAsNewAPIHadoopDataset}, whose tasks lack the job's UUID. */
  RDD_DATASET,

  MAP_REDUCE;

  boolean isDynamic() {
    return this == DYNAMIC_OVERWRITE || this == BROKEN_DYNAMIC_OVERWRITE;
  }

  boolean isRdd() {
    return this == RDD_FILE || this == RDD_DATASET;
  }
}
