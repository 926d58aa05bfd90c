/**
 * How the requests to a bucket are timed and encrypted. Start with {@link
 * io.cadastre.ufs.s3.request.RequestTimeouts}.
 *
 * <p>Only {@code io.cadastre.ufs.s3} imports it, and it knows nothing of that package.
 */
package io.cadastre.ufs.s3.request;
