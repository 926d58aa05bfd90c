/**
 * The commands for an incident: {@code config show}, {@code log-level} and {@code debug bundle}.
 * Start with {@link io.cadastre.cli.diagnostics.EachMasterCommand}. They call each master directly,
 * never wait for a leader, and name every master that gave no result.
 */
package io.cadastre.cli.diagnostics;
