package io.cadastre.server.api.http.transport;

import java.net.InetSocketAddress;
import java.util.function.Supplier;
import javax.net.ssl.SSLSession;

/**
 * The two ends of a connection.
 *
 * @param tlsSession valid once a request has arrived; supplies null without TLS
 */
public record Peer(
    InetSocketAddress remote, InetSocketAddress local, Supplier<SSLSession> tlsSession) {}
