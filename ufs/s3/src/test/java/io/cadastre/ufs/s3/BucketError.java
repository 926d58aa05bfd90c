package io.cadastre.ufs.s3;

import io.cadastre.ufs.s3.MemoryBucket.Answer;

/** Ends a request to a {@link MemoryBucket} with an error. The message is S3's error code. */
final class BucketError extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final int status;

  BucketError(int status, String code) {
    super(code, null, false, false);
    this.status = status;
  }

  Answer answer() {
    return Answer.error(status, getMessage());
  }
}
