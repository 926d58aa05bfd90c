/**
 * The inode store, which keeps rows by key in column families. Open {@link
 * io.cadastre.journal.store.KeyLayout} first, then {@link
 * io.cadastre.journal.store.RocksInodeStore}.
 *
 * <p>Imports {@code core.inode} and RocksDB, whose types do not leave this package. May be imported
 * by the rest of {@code journal}, and by the server for reads through a {@link
 * io.cadastre.journal.store.StoreView}. Invariant: only {@code journal.apply} writes.
 */
package io.cadastre.journal.store;
