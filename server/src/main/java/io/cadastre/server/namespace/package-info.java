/**
 * The namespace as callers see it. Open {@link io.cadastre.server.namespace.NamespaceService}
 * first. It is a thin entry point, and each mutation has its own class in {@code operation}.
 * Imports {@code server.sync}, {@code server.transaction}, {@code server.mount} and lower layers;
 * used by {@code server.rpc}. Invariant: every response is read from one view, and only the leader
 * responds to a mutation.
 */
package io.cadastre.server.namespace;
