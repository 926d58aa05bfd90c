/**
 * The injectable clock, {@link io.cadastre.core.time.TimeSource}. Imports only the JDK; any package
 * may import it. Invariant: code that waits or expires reads its TimeSource, never the system
 * clock.
 */
package io.cadastre.core.time;
