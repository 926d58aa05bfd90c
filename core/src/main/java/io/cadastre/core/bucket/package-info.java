/**
 * Decides which ListObjectsV2 requests yield a complete listing in key order, on any S3 service.
 * Open {@link io.cadastre.core.bucket.KeyCursor} first. The masters and the gateway both list
 * through it, each with its own HTTP client, so this package sends nothing. It is internal to them.
 * They also sign with the same {@link io.cadastre.core.bucket.SigV4}, and parse with the same
 * {@link io.cadastre.core.bucket.XmlReaders}. Both take the host's settings from {@link
 * io.cadastre.core.bucket.AwsProfiles}. Imports the JDK, {@code core.path}, {@code core.config} and
 * {@code core.error}.
 *
 * <p>Invariant: the end of a listing proves that a key is absent only if the request was of a kind
 * that this store is known to answer completely.
 */
package io.cadastre.core.bucket;
