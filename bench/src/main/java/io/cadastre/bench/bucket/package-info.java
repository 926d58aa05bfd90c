/**
 * A read-only S3 bucket of any size, for loads of many millions of files. Open {@link
 * io.cadastre.bench.bucket.ComputedKeys} first; {@code scripts/lib/lake} is the command. Invariant:
 * every object is computed from its number, so the bucket needs neither disk space nor memory.
 */
package io.cadastre.bench.bucket;
