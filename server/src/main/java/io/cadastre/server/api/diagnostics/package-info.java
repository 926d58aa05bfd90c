/**
 * What an operator reads from one master during an incident: settings, log levels, and the files of
 * a debug bundle. Start with {@link io.cadastre.server.api.diagnostics.Diagnostics}.
 *
 * <p>Nothing here needs a leader or a worker thread, and all text is redacted before it leaves the
 * master. Only {@code rpc} and {@code bootstrap} import this package.
 */
package io.cadastre.server.api.diagnostics;
