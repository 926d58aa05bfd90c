/**
 * The routes of the HTTP API. Open {@link io.cadastre.server.api.http.routes.Routes} first. Each
 * route has a resource class that serves it, and a schema of its response. Imported by {@code
 * server.api.http} and {@code server.bootstrap}. Invariant: no route blocks its event loop.
 */
package io.cadastre.server.api.http.routes;
