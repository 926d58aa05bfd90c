/**
 * Compares a subtree by listing its keys in parallel ranges, without a request for each directory.
 * Object stores support this. Open {@link io.cadastre.server.sync.flat.FlatSync} first; it is the
 * only public class. {@code RangeSync} compares one range, and {@code CutDirectories} tracks the
 * directories that span several ranges. {@code RangeSplitter} splits ranges while they run, and
 * {@code FlatProgress} keeps the position from which a new leader resumes.
 *
 * <p>Used by {@code server.sync}. Invariant: the result (namespace, sync marks and pending deletes)
 * equals that of a traversal by directories.
 */
package io.cadastre.server.sync.flat;
