/**
 * {@code cadastre fs}: the commands that read and change entries, one in each file. Open {@link
 * io.cadastre.cli.fs.FsCommand} first, which lists them, and those of {@code cli.copy}, {@code
 * cli.mount}, {@code cli.sync} and {@code cli.feed}. Commands walk a directory with {@link
 * io.cadastre.cli.fs.Listing}. Imported only by the root command. Invariant: pages are printed as
 * they arrive, so memory use does not depend on a directory's size.
 */
package io.cadastre.cli.fs;
