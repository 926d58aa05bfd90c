/**
 * The HDFS store, which uses Hadoop's RPC client. Open {@link
 * io.cadastre.ufs.hdfs.HdfsUnderFileSystem} first. {@link io.cadastre.ufs.hdfs.HdfsSettings} has
 * the options of a mount, {@link io.cadastre.ufs.hdfs.HdfsErrors} maps Hadoop's exceptions to
 * failure kinds, and {@link io.cadastre.ufs.hdfs.NameOrder} converts HDFS's order of names into
 * Cadastre's.
 *
 * <p>Imports {@code ufs.spi}, {@code core} and Hadoop, which no other package of the master does.
 * It is loaded as a plug-in when a mount needs it, and no package imports it.
 *
 * <p>Invariant: a path is absent only if the name node has reported that, and has then confirmed
 * that the root exists. If the name node is down, is a standby, or refuses the request, the result
 * is unknown.
 */
package io.cadastre.ufs.hdfs;
