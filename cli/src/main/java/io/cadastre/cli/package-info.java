/**
 * The {@code cadastre} command line. Open {@link io.cadastre.cli.CadastreCommand} first: it lists
 * the command groups. Each group has a package, and each command a file.
 *
 * <p>Commands reach the cluster only through {@link io.cadastre.client.MetadataClient}, and a
 * stopped master's storage through {@link io.cadastre.cli.base.JournalTools}. No other package
 * imports this one. Invariant: no command exits the process; {@link io.cadastre.cli.Main} does,
 * with a code from {@link io.cadastre.cli.base.ExitCodes}.
 */
package io.cadastre.cli;
