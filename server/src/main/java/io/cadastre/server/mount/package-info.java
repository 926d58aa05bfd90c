/**
 * The open stores. {@link io.cadastre.server.mount.MountedFileSystems} maps each mount to its
 * decorated store, and {@link io.cadastre.server.mount.RekeyedStore} reloads secrets when their
 * files change.
 *
 * <p>Imports {@code core.mount}, {@code core.time}, {@code ufs.spi} and {@code ufs.decorate}; used
 * by {@code server.sync}, {@code server.namespace} and {@code server.bootstrap}. Invariant: every
 * request to a store has a deadline, and a response is trusted only if the store's root is still
 * the one that was mounted.
 */
package io.cadastre.server.mount;
