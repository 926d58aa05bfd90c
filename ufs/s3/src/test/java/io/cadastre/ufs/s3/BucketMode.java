package io.cadastre.ufs.s3;

/** A demanding behavior of S3, or of a compatible store, that a {@link MemoryBucket} can enable. */
public enum BucketMode {
  /** The default encryption is SSE-KMS, and every write or copy gets a new ETag. */
  NEW_ETAGS,

  /** A policy denies writes without the header {@code x-amz-server-side-encryption}. */
  ENCRYPTION_REQUIRED,

  /** UploadPartCopy gets 501 NotImplemented, as in Google Cloud Storage. */
  NO_PART_COPY,

  /** DeleteObjects reports InternalError for its last key. A retry of that key succeeds. */
  FAILING_DELETES,

  /** The first conditional PUT or copy to each version of a key gets 409. A retry does not. */
  CONFLICTS,

  /** CompleteMultipartUpload takes {@link BucketFaults#completionTime}, even if its client left. */
  SLOW_COMPLETION,

  /** One in {@link BucketFaults#CREDENTIAL_REQUESTS} requests gets 400 ExpiredToken. */
  EXPIRING_CREDENTIALS
}
