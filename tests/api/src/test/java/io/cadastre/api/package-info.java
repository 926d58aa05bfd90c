/**
 * Fails the build when the code breaks the API of a release; docs/reference/compatibility.md says
 * what the API is.
 *
 * <p>{@link io.cadastre.api.JavaApi}, {@link io.cadastre.api.GrpcApi}, {@link
 * io.cadastre.api.HttpApi} and {@link io.cadastre.api.MetricsApi} each describe the code on the
 * class path as lines of text. The lines of the last release are stored in {@code
 * src/test/resources/released}. Open {@link io.cadastre.api.Description} first: it has the one rule
 * by which they are compared. Nobody imports this package.
 */
package io.cadastre.api;
