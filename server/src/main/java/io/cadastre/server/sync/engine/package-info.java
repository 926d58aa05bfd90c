/**
 * Drives one run. Open {@code SyncRun} first: it compares the path itself, and then works through a
 * {@code WorkQueue} of directories and listings on the threads of a {@code Crew}.
 */
package io.cadastre.server.sync.engine;
