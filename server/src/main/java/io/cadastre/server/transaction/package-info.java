/**
 * The write path, which every mutation takes. Open {@link
 * io.cadastre.server.transaction.Transactions} first: it takes an {@link
 * io.cadastre.server.transaction.Operation} from its locks to its outcome. {@link
 * io.cadastre.server.transaction.Leadership} holds the state of one term, and {@link
 * io.cadastre.server.transaction.StoreChangeRunner} applies changes to stores under intents.
 *
 * <p>It builds on {@code effects} (what a change of a store invalidates), {@code access} (path
 * resolution and permissions) and {@code lock} (path locks), each of which imports only those after
 * it.
 *
 * <p>Shared by {@code server.namespace} and {@code server.sync}, so that they do not depend on each
 * other to write. Imports {@code server.state}, {@code journal} and {@code core}. Invariant: no
 * change is visible or acknowledged before it is committed and applied.
 */
package io.cadastre.server.transaction;
