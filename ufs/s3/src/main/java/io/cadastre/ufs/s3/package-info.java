/**
 * The store for an S3 bucket, on AWS or any compatible service. Open {@link
 * io.cadastre.ufs.s3.S3UnderFileSystem} first: it describes how keys become files and directories,
 * and which races remain. {@link io.cadastre.ufs.s3.S3Bucket} sends all requests, {@link
 * io.cadastre.ufs.s3.ListPages} parses the pages of listings in place of the SDK, and {@code
 * ufs.objects} turns them into lookups and listings. {@link io.cadastre.ufs.s3.CopyProof} decides
 * when a rename may delete an object.
 *
 * <p>Imports {@code ufs.spi}, {@code ufs.objects}, {@code core.bucket}, {@code core.path}, {@code
 * core.error}, {@code core.config} and the AWS SDK, which no other package imports. {@link
 * java.util.ServiceLoader} finds it through {@link io.cadastre.ufs.s3.S3UnderFileSystemFactory},
 * possibly in a class loader of its own, and no package imports it.
 *
 * <p>Invariant: a path is absent only if the bucket has responded to a listing in the same call,
 * and never because of the order in which it lists.
 */
package io.cadastre.ufs.s3;
