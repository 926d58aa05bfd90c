/**
 * Opens files in their stores. Open {@code Reads} first. Invariant: a stale length never cuts a
 * file without an error.
 *
 * <p>Not API: a type is public only for the other packages of this client.
 */
package io.cadastre.hadoop.read;
