/**
 * {@code cadastre master start} and {@code report}. Open {@link
 * io.cadastre.cli.master.MasterStartCommand} first. Imported only by the root command. Invariant:
 * the server is referenced only by its class name, so that the command line compiles without it.
 */
package io.cadastre.cli.master;
