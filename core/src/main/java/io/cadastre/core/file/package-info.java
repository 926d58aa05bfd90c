/**
 * Writes files of this machine so that a failure loses nothing and a replacement grants no more
 * than the old file. Start with {@link io.cadastre.core.file.PendingFile}, through which every
 * command writes its files. {@link io.cadastre.core.file.ParsedFiles} follows files that others
 * replace.
 *
 * <p>JNA is an optional dependency of this module, so that the Java client does not need it. Only
 * {@link io.cadastre.core.file.Libc} uses it.
 */
package io.cadastre.core.file;
