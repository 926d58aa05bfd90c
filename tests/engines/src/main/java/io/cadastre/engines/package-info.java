/**
 * Runs each job of a real engine twice, on the bare store and through {@code cadastre://} or the
 * gateway, and compares the results. Start with {@link io.cadastre.engines.Matrix}. {@code
 * scripts/lib/test-engines} starts the stores and the masters.
 *
 * <p>Nothing here imports a Cadastre class. The engines find the client on the class path, and take
 * their settings from the manual, as a user's engines would.
 *
 * <p>The store demanding has all bucket modes but NO_PART_COPY, and only the masters get its
 * transient errors. The store limited adds that mode, and has the default {@code s3.conditions}.
 * Python reaches HDFS through WebHDFS, because fsspec's default driver needs libhdfs. The jobs
 * through {@code cadastre://} are:
 *
 * <ul>
 *   <li>parquet: dynamic partition overwrite; overwrite after another writer appended; overwrite
 *       with a multipart file, whose KMS key must survive.
 *   <li>committer: the same jobs, with Cadastre's committer.
 *   <li>delta: checkpoints; VACUUM after another writer committed.
 *   <li>iceberg: compaction and snapshot expiry; orphan removal with one URL and with two. A table
 *       with two different paths is refused.
 *   <li>shell: everyday commands and mistakes; concurrent renames to one name, which must have one
 *       winner even where the bare store has several.
 *   <li>distcp: -atomic; -update -delete after another writer changed both trees.
 *   <li>trino, with a coordinator and a worker: Hive CTAS and INSERT; Iceberg from CTAS to DROP; a
 *       file that another writer replaced.
 *   <li>hive: MSCK REPAIR, INSERT, CTAS and DROP.
 *   <li>presto: the error for its old Hadoop.
 *   <li>pandas: Parquet, CSV, JSON and Feather files, each written twice; a partitioned table.
 *   <li>pyarrow: replacing a partition; copy, move and delete.
 *   <li>duckdb: COPY to an existing file; partitioned COPY; globs.
 * </ul>
 *
 * <p>The rename race and the two-URL jobs have no bare equivalent, so they state their expected
 * results, as Trino's jobs do.
 *
 * <p>For the gateway, a client changes only its endpoint and key. A proxy counts and delays the
 * requests to MinIO, and MinIO's events reach the webhook. The jobs are:
 *
 * <ul>
 *   <li>trino: those above; a table to which Spark appends through s3a; the requests and times for
 *       1,000 partitions.
 *   <li>hive: the one above.
 *   <li>presto: INSERT, CTAS and DROP; a replaced file; 200 queries with Trino on two gateways,
 *       beside Spark's overwrites and a leader kill.
 *   <li>sequences: random commands of the aws cli, rclone, mc, boto3, the JavaScript SDK and an
 *       outside writer, also in a versioned bucket. Exit codes, downloads, requests for objects and
 *       all versions must be equal.
 *   <li>s3a: Hadoop's contract tests.
 *   <li>boto3: objects, checksums, presigned URLs, conditions, errors, paged listings, multipart
 *       uploads and copies.
 *   <li>awscli and rclone: sync, list, move and delete a tree with awkward names.
 *   <li>pyarrow and polars: partitioned tables and large files.
 * </ul>
 */
package io.cadastre.engines;
