/**
 * The commands that start, show and cancel syncs: {@code fs load-metadata}, {@code diff}, {@code
 * sync-status} and {@code sync-cancel}. Start with {@code LoadMetadataCommand}. Imported only by
 * {@code cli.fs}.
 */
package io.cadastre.cli.sync;
