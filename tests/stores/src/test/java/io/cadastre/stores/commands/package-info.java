/**
 * Random {@code fs cp}, {@code mv}, {@code get} and {@code put} commands beside GNU coreutils.
 * Start with {@link io.cadastre.stores.commands.Verdict}, which has the rules.
 */
package io.cadastre.stores.commands;
