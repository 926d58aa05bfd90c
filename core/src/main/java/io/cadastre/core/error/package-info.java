/**
 * Errors. {@link io.cadastre.core.error.ErrorCode} lists all of them, and {@link
 * io.cadastre.core.error.MetadataException} carries a code between components. Imports only the
 * JDK; any package may import it. {@code core.api} maps the codes to the wire format.
 */
package io.cadastre.core.error;
