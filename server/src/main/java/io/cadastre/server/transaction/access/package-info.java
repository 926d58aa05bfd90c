/**
 * Who may reach what. {@link io.cadastre.server.transaction.access.PathResolver} resolves a path
 * for a {@link io.cadastre.server.transaction.access.Caller}, and {@link
 * io.cadastre.server.transaction.access.Permissions} checks modes and ACLs.
 *
 * <p>Imports {@code server.state.cache}, {@code journal} and {@code core}. Invariant: it only reads
 * one view, and sends no request to a store.
 */
package io.cadastre.server.transaction.access;
