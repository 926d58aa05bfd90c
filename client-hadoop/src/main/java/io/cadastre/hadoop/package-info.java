/**
 * The {@code cadastre://} file system for programs that use Hadoop's FileSystem API: Spark, Hive,
 * MapReduce, Flink and the {@code hadoop} command. Open {@link
 * io.cadastre.hadoop.CadastreFileSystem} first. Names and attributes come from the cluster over
 * HTTP, and file contents from the store's own file system.
 *
 * <p>Only this package is API. Its subpackages are the implementation, and can change in any
 * release. From the top layer down, they are {@code commit}, {@code write}, {@code read}, {@code
 * namespace}, {@code stack}, {@code store}, {@code http} and {@code config}. No layer imports a
 * higher one or this package.
 *
 * <p>The client needs only Java 8 and Hadoop. It imports no other Cadastre module. Its jar has its
 * libraries under {@code shaded}, because an engine brings other versions. Invariant: a truncated
 * response is never presented as complete.
 */
package io.cadastre.hadoop;
