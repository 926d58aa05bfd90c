/**
 * Listings. {@link io.cadastre.server.namespace.listing.ListService} opens one, {@link
 * io.cadastre.server.namespace.listing.Listing} returns its pages, and {@link
 * io.cadastre.server.namespace.listing.ListViews} limits the views that listings hold. Imports
 * {@code server.transaction}, {@code journal} and {@code core}; used by {@code server.api.rpc}.
 * Invariant: all pages of a listing come from one view, unless the caller allowed a newer one.
 */
package io.cadastre.server.namespace.listing;
