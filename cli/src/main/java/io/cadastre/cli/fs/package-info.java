/**
 * {@code cadastre fs}: the commands for the namespace, one in each file. Open {@link
 * io.cadastre.cli.fs.FsCommand} first, which lists them. All of them walk a directory with {@link
 * io.cadastre.cli.fs.Listing}. Imported only by the root command. Invariant: pages are printed as
 * they arrive, so memory use does not depend on a directory's size.
 */
package io.cadastre.cli.fs;
