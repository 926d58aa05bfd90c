/**
 * The {@code cadastre://} file system for programs that use Hadoop's FileSystem API: Spark, Hive,
 * MapReduce, Flink and the {@code hadoop} command. Open {@link
 * io.cadastre.hadoop.CadastreFileSystem} first. Names and attributes come from the cluster over
 * HTTP ({@code Masters}, {@code Endpoint}), and file contents from the store's own file system
 * ({@code Stores}). {@code Copies} holds the rules of every copy and move.
 *
 * <p>This package needs only Java 8 and Hadoop. It imports no other Cadastre module and bundles no
 * library, because an engine brings its own. Invariant: a truncated response is never presented as
 * complete.
 */
package io.cadastre.hadoop;
