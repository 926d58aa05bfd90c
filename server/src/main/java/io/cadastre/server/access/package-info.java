/**
 * Who may reach what. {@link io.cadastre.server.access.PathResolver} resolves a path for a {@link
 * io.cadastre.server.access.Caller}, and {@link io.cadastre.server.access.Permissions} checks modes
 * and ACLs.
 *
 * <p>Imports {@code server.cache}, {@code journal} and {@code core}. Invariant: it only reads one
 * view, and sends no request to a store.
 */
package io.cadastre.server.access;
