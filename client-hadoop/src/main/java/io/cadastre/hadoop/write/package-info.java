/**
 * Writes, copies and moves. Open {@code Writes} for one file, and {@code Copies} for the rules of
 * copies. Invariant: the old file stays until the new one is complete.
 *
 * <p>Not API: a type is public only for the other packages of this client.
 */
package io.cadastre.hadoop.write;
