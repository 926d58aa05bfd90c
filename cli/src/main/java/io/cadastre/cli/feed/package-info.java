/**
 * The commands for change feeds: {@code fs watch} and {@code fs feed}. Start with {@code
 * WatchCommand}. It saves a position only after it has written all changes before it.
 */
package io.cadastre.cli.feed;
