/**
 * {@code cadastre://} for whatever speaks Hadoop's FileSystem: Spark, Hive, MapReduce, Flink, the
 * {@code hadoop} command. Open {@link io.cadastre.hadoop.CadastreFileSystem} first. Names and
 * attributes come from the cluster over HTTP ({@code Masters}, {@code Endpoint}), bytes from the
 * store's own file system ({@code Stores}). Java 8, the JDK and Hadoop only: nothing of ours is
 * imported, and no library is brought, as an engine has its own. Invariant: what a cut answer holds
 * is never shown as a whole one.
 */
package io.cadastre.hadoop;
