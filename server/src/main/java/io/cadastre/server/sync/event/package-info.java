/**
 * Reads the change events of stores, and invalidates the paths that they name. Open {@link
 * io.cadastre.server.sync.event.EventSources} first. An event never creates, changes or deletes an
 * entry: a sync does, at the next access or in the background ({@link
 * io.cadastre.server.sync.event.InvalidatedPaths}). {@link
 * io.cadastre.server.sync.event.SourceMonitor} decides whether a source is failing.
 */
package io.cadastre.server.sync.event;
