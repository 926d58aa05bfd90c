/**
 * Formats listings, tables, modes, sizes and times. Open {@link
 * io.cadastre.cli.format.ListingFormat} first. All functions are pure: they use no file, cluster,
 * clock, default locale or default time zone. Imported by every package of the CLI; imports only
 * {@code core}. Invariant: scripts parse this output, so each format has a golden test.
 */
package io.cadastre.cli.format;
