/**
 * Paths of the namespace. A {@link io.cadastre.core.path.NamespacePath} is validated once, when it
 * enters the system, and trusted afterwards. Imports the JDK and {@code core.error}; any package
 * may import it.
 */
package io.cadastre.core.path;
