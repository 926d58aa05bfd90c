/**
 * `cadastre fs xattr`: extended attributes. Open {@link io.cadastre.cli.xattr.XattrCommand}, which
 * lists the subcommands. Only `cli.fs` imports this package.
 */
package io.cadastre.cli.xattr;
