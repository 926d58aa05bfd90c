/**
 * What a master keeps in memory beside the inode store. None of it is replicated, and it imports no
 * other package of the server.
 *
 * <p>{@code mount} has the open stores and their freshness, {@code cache} the caches of directories
 * and listings, and {@code admission} each user's share of calls, views and threads.
 */
package io.cadastre.server.state;
