/**
 * Runs the command line against a running master, and checks each command's output and effect. Open
 * {@link io.cadastre.server.commands.CommandsAgainstMaster} first.
 */
package io.cadastre.server.commands;
