/**
 * Implements {@link io.cadastre.cli.base.JournalTools} with the journal's offline classes. This is
 * the commands' only access to the journal. Only entry points such as {@link io.cadastre.cli.Main}
 * import it.
 */
package io.cadastre.cli.tools;
