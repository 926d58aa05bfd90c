/** The commands of {@code cadastre read-only}. Start with {@code ReadOnlyCommand}. */
package io.cadastre.cli.readonly;
