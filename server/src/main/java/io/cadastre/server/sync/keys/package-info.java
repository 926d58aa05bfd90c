/**
 * Shows the namespace of a bucket's mount as keys. Start with {@link
 * io.cadastre.server.sync.keys.KeyWalk}, which builds one page. Nothing here sends a request to a
 * store or writes a record.
 *
 * <p>Invariant: a page is served only if each directory that it enters has a valid, exact key mark.
 */
package io.cadastre.server.sync.keys;
