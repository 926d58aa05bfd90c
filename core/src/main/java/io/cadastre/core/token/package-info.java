/**
 * Access tokens. A caller presents an {@link io.cadastre.core.token.AccessToken}, and the cluster
 * checks it against its {@link io.cadastre.core.token.TokenTable}. Imports the JDK, and {@code
 * core.config} for the syntax of the key file. Invariant: the cluster stores only a token's digest,
 * never the token.
 *
 * <p>A {@link io.cadastre.core.token.GatewayKey} authenticates a client of the S3 gateway. The
 * cluster never sees it.
 */
package io.cadastre.core.token;
