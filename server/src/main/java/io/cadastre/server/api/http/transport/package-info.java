/**
 * HTTP/1.1 over Netty, with no knowledge of routes. Open {@link
 * io.cadastre.server.api.http.transport.HttpListener} first, then {@link
 * io.cadastre.server.api.http.transport.Exchange}. Only {@code server.api.http} imports this
 * package, and no other package of the master imports Netty. Invariant: a connection has at most
 * one request in progress and one write outstanding, and its buffers count against one limit for
 * all connections.
 */
package io.cadastre.server.api.http.transport;
