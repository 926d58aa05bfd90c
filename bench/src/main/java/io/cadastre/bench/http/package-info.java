/**
 * An HTTP/1.1 load generator that is cheap enough to share two cores with the masters. Open {@link
 * io.cadastre.bench.http.HttpLoad} first. It knows nothing of Cadastre's routes. Invariant: a
 * response counts as an operation only if its status and body are the expected ones.
 */
package io.cadastre.bench.http;
