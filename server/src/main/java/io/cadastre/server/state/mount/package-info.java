/**
 * The open stores, and what their entries mean. {@link
 * io.cadastre.server.state.mount.MountedFileSystems} maps each mount to its decorated store, and
 * {@link io.cadastre.server.state.mount.RekeyedStore} reloads secrets when their files change.
 * {@link io.cadastre.server.state.mount.NameStates} gives each name of a mount its state, and
 * {@link io.cadastre.server.state.mount.StoreRows} turns a store's status into a row. {@link
 * io.cadastre.server.state.mount.MountFreshness} decides how fresh a read must be.
 *
 * <p>Imports {@code core.mount}, {@code core.time}, {@code journal}, {@code ufs.spi} and {@code
 * ufs.decorate}; used by {@code server.sync}, {@code server.namespace} and {@code
 * server.bootstrap}. Invariant: every request to a store has a deadline, and a response is trusted
 * only if the store's root is still the one that was mounted.
 */
package io.cadastre.server.state.mount;
