/**
 * Chooses the requests of a sync. Open {@code Planner} first: it picks lookups, directory listings
 * or key ranges by their estimated cost. {@code Walk} detects that callers list neighboring
 * directories, and {@code NextSiblings} picks the ones to read ahead.
 *
 * <p>Invariant: an estimate affects the number of requests, and never a result.
 */
package io.cadastre.server.sync.plan;
