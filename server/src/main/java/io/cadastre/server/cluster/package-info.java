/**
 * What keeps the masters themselves healthy and their state recoverable.
 *
 * <p>{@code quorum} changes the members and compares their states, {@code fitness} moves leadership
 * away from a master that cannot serve, {@code backup} writes backups and the log archive, and
 * {@code upgrade} migrates the data of an older release.
 */
package io.cadastre.server.cluster;
