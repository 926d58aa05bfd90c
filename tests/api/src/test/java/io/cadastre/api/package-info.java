/**
 * Fails the build when the code breaks the API of a release; docs/reference/compatibility.md says
 * what the API is.
 *
 * <p>{@link io.cadastre.api.JavaApi}, {@link io.cadastre.api.GrpcApi}, {@link
 * io.cadastre.api.HttpApi} and {@link io.cadastre.api.MetricsApi} each describe the code on the
 * class path as lines of text. The lines of the last release are stored in {@code
 * src/test/resources/released}. Open {@link io.cadastre.api.Description} first: it has the one rule
 * by which they are compared. Nobody imports this package.
 *
 * <p>If a test reports a break, keep the documented form working. Break it only where users gain:
 * then add the upgrade step to the changelog, and delete the line from the stored description. Add
 * no code that only keeps old programs running. The header of {@code scripts/release} says how to
 * store the descriptions of a new release.
 */
package io.cadastre.api;
