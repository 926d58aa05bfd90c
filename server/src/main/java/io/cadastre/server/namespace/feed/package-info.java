/**
 * Serves change feeds from the rows that apply derives. Start with {@code FeedPager}. Used by
 * {@code server.namespace} and its operations.
 *
 * <p>A master keeps nothing about a reader between calls. Invariant: a reader that has applied
 * everything up to a position knows the entries that it may list at that change, except those that
 * the position marks as not listed yet.
 */
package io.cadastre.server.namespace.feed;
