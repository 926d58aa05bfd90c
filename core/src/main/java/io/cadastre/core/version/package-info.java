/**
 * The version and commit of the running program: {@link io.cadastre.core.version.Build}. This
 * package imports only the JDK, and any package may import it.
 */
package io.cadastre.core.version;
