/**
 * Sends the listing requests of a sync. Open {@code Listing} first: it reads one directory or one
 * range of keys, page by page, and {@code Span} is what a page says about one directory. {@code
 * RangeSplitter} splits ranges while they run.
 *
 * <p>Invariant: nothing here reads the namespace's entries.
 */
package io.cadastre.server.sync.source;
