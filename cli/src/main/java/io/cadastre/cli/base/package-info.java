/**
 * The base of all commands: the global options, finding the cluster, standard output, and the table
 * of exit codes. Open {@link io.cadastre.cli.base.CliCommand} and {@link
 * io.cadastre.cli.base.ClusterCommand} first.
 *
 * <p>Imported by every other package of the CLI; imports only the client, {@code core} and {@code
 * cli.format}. Invariant: a command prints results only to {@link io.cadastre.cli.base.Output}, and
 * reports failure with an exception, so that one place decides the error's format and exit code.
 */
package io.cadastre.cli.base;
