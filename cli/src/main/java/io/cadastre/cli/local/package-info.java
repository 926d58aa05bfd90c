/**
 * {@code cadastre local}: runs a whole cluster on this machine, with one process for each master.
 * Open {@link io.cadastre.cli.local.LocalStartCommand} first, then {@link
 * io.cadastre.cli.local.LocalCluster}. Imported only by the root command. Invariants: a process is
 * signalled only if its command line has the marker of the master's directory, and storage is
 * formatted only while a new cluster is being created.
 */
package io.cadastre.cli.local;
