/**
 * {@code cadastre journal}. Its commands reach a running cluster through the client, and a stopped
 * master's storage through {@link io.cadastre.cli.base.JournalTools}. Open {@link
 * io.cadastre.cli.journal.JournalVerifyCommand} first. Imported only by the root command.
 * Invariant: a command that deletes data asks for confirmation first.
 */
package io.cadastre.cli.journal;
