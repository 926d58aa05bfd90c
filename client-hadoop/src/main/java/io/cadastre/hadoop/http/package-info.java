/**
 * Sends requests to the masters: connections, routing, retries and epochs. Open {@code Masters}
 * first. Invariant: a change keeps its operation id in every attempt.
 *
 * <p>Not API: a type is public only for the other packages of this client.
 */
package io.cadastre.hadoop.http;
