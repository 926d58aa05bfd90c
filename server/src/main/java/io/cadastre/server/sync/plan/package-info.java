/**
 * Chooses the requests of a sync. Open {@code Planner} first: it picks lookups, directory listings
 * or key ranges by their estimated cost. {@code Walk} detects that callers list neighboring
 * directories, and {@code NextSiblings} picks the ones to read ahead.
 *
 * <p>In a bucket, the LIST for an unloaded path also proves the directories above it, and a path
 * below a missing directory takes two the first time. A delete that is not recursive reads only the
 * first page. A listing with a limit needs one more entry, to tell whether others follow. A pattern
 * that meets far larger directories than expected lists them one by one, and has lost at most two
 * requests.
 *
 * <p>Invariant: an estimate affects the number of requests, and never a result.
 */
package io.cadastre.server.sync.plan;
