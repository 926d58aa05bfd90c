/**
 * The check of a store: {@code fs check-mount}, and the part of it that {@code fs mount --check}
 * shares. Start with {@code CheckMountCommand}. The masters run the checks; this package only
 * prints them.
 */
package io.cadastre.cli.check;
