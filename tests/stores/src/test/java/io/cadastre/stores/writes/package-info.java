/**
 * Changes on a writable mount of each store. {@link
 * io.cadastre.stores.writes.AbstractWriteThroughTest} has the expected behavior.
 */
package io.cadastre.stores.writes;
