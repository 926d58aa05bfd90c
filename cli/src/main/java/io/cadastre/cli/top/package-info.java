/**
 * {@code cadastre top}. Open {@link io.cadastre.cli.top.TopCommand} first. The masters merge and
 * sort the report; this package only prints it. Invariant: no name or path can send control
 * sequences to the terminal.
 */
package io.cadastre.cli.top;
