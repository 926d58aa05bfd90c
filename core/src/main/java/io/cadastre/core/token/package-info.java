/**
 * Access tokens. A caller presents an {@link io.cadastre.core.token.AccessToken}, and the cluster
 * checks it against its {@link io.cadastre.core.token.TokenTable}. Imports only the JDK. Invariant:
 * the cluster stores only a token's digest, never the token.
 */
package io.cadastre.core.token;
