/**
 * The mount table, and the file systems of the stores, which hold the contents. Open {@code Stores}
 * first.
 *
 * <p>Not API: a type is public only for the other packages of this client.
 */
package io.cadastre.hadoop.store;
