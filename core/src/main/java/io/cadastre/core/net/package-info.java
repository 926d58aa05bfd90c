/**
 * Network utilities for this machine: {@link io.cadastre.core.net.FreePorts} and {@link
 * io.cadastre.core.net.HostLookups}. Imports only the JDK; any package may import it.
 */
package io.cadastre.core.net;
