/**
 * What all routes of the HTTP API share: how a route is declared, how a request's arguments are
 * read, and how its calls run. Open {@link io.cadastre.server.api.http.request.Route} first, then
 * {@link io.cadastre.server.api.http.request.ApiCalls}. Calls run through {@code server.api.call},
 * as those of gRPC do. Only {@code server.api.http} and its routes import this package, which knows
 * no route.
 */
package io.cadastre.server.api.http.request;
