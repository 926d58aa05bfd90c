/**
 * Reads, verifies and creates TLS certificates, using no library but the JDK. Open {@link
 * io.cadastre.core.tls.ReloadingTls} first.
 */
package io.cadastre.core.tls;
