/**
 * What all routes of the HTTP API share: how a route is declared, how a request's arguments are
 * read, and how its calls run. Open {@link io.cadastre.server.http.request.Route} first, then
 * {@link io.cadastre.server.http.request.ApiCalls}. Calls run through {@code server.call}, as those
 * of gRPC do. Only {@code server.http} and its routes import this package, which knows no route.
 */
package io.cadastre.server.http.request;
