/**
 * Decides which ListObjectsV2 requests yield a complete listing in key order, on any S3 service.
 * Open {@link io.cadastre.core.bucket.KeyCursor} first. The masters and the gateway both list
 * through it, each with its own HTTP client, so this package sends nothing. It is internal to them.
 * They also parse with the same {@link io.cadastre.core.bucket.XmlReader}, and the gateway signs
 * with {@link io.cadastre.core.bucket.SigV4}. Both take the host's settings from {@link
 * io.cadastre.core.bucket.AwsProfiles}. Imports the JDK, Aalto, {@code core.path}, {@code
 * core.config} and {@code core.error}.
 *
 * <p>Invariant: the end of a listing proves that a key is absent only if the request was of a kind
 * that this store is known to answer completely.
 */
package io.cadastre.core.bucket;
