/**
 * A master's HTTP port: it authenticates and dispatches API requests, and serves the web page,
 * health probes and Prometheus metrics. Open {@link io.cadastre.server.api.http.HttpEndpoint}
 * first. The API's routes are in {@code routes}, and docs/reference/http.md is generated from them.
 * Only {@code server.bootstrap} imports this package. Invariant: probes are answered however busy
 * the API is.
 */
package io.cadastre.server.api.http;
