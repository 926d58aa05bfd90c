/**
 * The namespace as callers see it. Open {@link io.cadastre.server.namespace.NamespaceService}
 * first. It is a thin entry point, and each mutation has its own class in {@code operation}. {@code
 * through} has the store's side of a mutation, {@code listing} and {@code feed} the pages of
 * listings and change feeds, and {@code upkeep} the leader's background tasks. {@code crosscluster}
 * exchanges changes with peer clusters. {@code replica} (read levels) and {@code balance} (saved
 * and sent requests) import nothing else of this package.
 *
 * <p>Imports {@code server.sync} and lower layers; used by {@code server.api}. Invariant: every
 * response is read from one view, and only the leader responds to a mutation.
 */
package io.cadastre.server.namespace;
