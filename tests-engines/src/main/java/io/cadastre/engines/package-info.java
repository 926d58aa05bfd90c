/**
 * Runs each job of a real engine twice, on the bare store and through {@code cadastre://} or the
 * gateway, and compares the results. Start with {@link io.cadastre.engines.Matrix}. {@code
 * scripts/test-engines} starts the stores and the masters.
 *
 * <p>Nothing here imports a Cadastre class. The engines find the client on the class path, and take
 * their settings from the manual, as a user's engines would.
 */
package io.cadastre.engines;
