/**
 * Commands that messages suggest. Every path in such a command goes through {@link
 * io.cadastre.core.shell.ShellWords}. Imports the JDK and `core.json`.
 */
package io.cadastre.core.shell;
