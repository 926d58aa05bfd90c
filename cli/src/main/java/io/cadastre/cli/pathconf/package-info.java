/**
 * {@code cadastre path-conf}: settings for a path and its subtree. Open {@link
 * io.cadastre.cli.pathconf.PathConfShowCommand} first, which has the order of precedence. Imported
 * only by the root command. Invariant: the master validates keys and values, against the same list
 * of keys as the configuration file.
 */
package io.cadastre.cli.pathconf;
