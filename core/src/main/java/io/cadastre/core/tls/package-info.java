/**
 * Reads and verifies TLS certificates with the JDK, and creates them with Bouncy Castle. Open
 * {@link io.cadastre.core.tls.ReloadingTls} first.
 */
package io.cadastre.core.tls;
