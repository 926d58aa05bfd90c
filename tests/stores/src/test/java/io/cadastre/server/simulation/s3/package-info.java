/**
 * Connects the AWS SDK to the simulation. The SDK still builds, retries and times out its requests;
 * {@link io.cadastre.server.simulation.s3.SdkCalls} replaces only its sockets and its random
 * pauses.
 */
package io.cadastre.server.simulation.s3;
