/**
 * The mount table. Open {@link io.cadastre.core.mount.MountTable} first: it finds the mount that a
 * path belongs to. Everything is immutable, and a change creates a new table. Imports {@code
 * core.path} and {@code core.error}; any package may import it. Invariant: a path has at most one
 * mount, and belongs to the mount whose path is its longest prefix.
 */
package io.cadastre.core.mount;
