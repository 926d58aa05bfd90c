/**
 * The JSON output that users see. Open {@link io.cadastre.core.json.StatusJson} first; {@link
 * io.cadastre.core.json.Json} builds an object, and {@link io.cadastre.core.json.JsonReader} parses
 * one. All functions are pure. Imports only Jackson, the generated messages, {@code core.inode} and
 * {@code core.error}; any package may import it. Invariant: programs read this output, so fields
 * may be added, but are never renamed or removed.
 */
package io.cadastre.core.json;
