/**
 * The Java workers of {@code scripts/bench matrix}, whose driver is in {@code bench/matrix}. They
 * are in this module because it has every store and every client. {@link
 * io.cadastre.stores.matrix.StoreWorker} serves a store, and {@link
 * io.cadastre.stores.matrix.ClientWorker} times the calls of clients.
 */
package io.cadastre.stores.matrix;
