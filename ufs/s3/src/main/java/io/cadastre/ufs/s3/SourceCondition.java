package io.cadastre.ufs.s3;

import io.cadastre.ufs.objects.ObjectStatus;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import java.time.Instant;

/** The condition that a copy reads the expected version of its source. */
final class SourceCondition {
  /** Sends the request with these headers, each of which may be null. */
  interface Request {
    String send(String ifMatch, Instant ifUnmodifiedSince);
  }

  private SourceCondition() {}

  /**
   * SeaweedFS and Swift refuse the right ETag of a multipart object, and Swift that of its copy. If
   * the source is unchanged after such a refusal, its time is the condition instead.
   */
  static String send(
      S3Bucket bucket, ObjectStatus source, StoreDeadline deadline, Request request) {
    try {
      return request.send(source.condition(), null);
    } catch (UfsException e) {
      boolean suspect =
          e.kind() == Kind.PRECONDITION
              && S3Errors.isTaken(e)
              && !bucket.options().aws()
              && (source.etag().contains("-") || S3Errors.isFromSwift(e));
      if (!suspect) {
        throw e;
      }
      ObjectStatus now;
      try {
        now =
            StampedObject.read(bucket, source.key(), deadline)
                .map(StampedObject::status)
                .orElse(null);
      } catch (UfsException unreadable) {
        throw e;
      }
      if (!source.hasContentOf(now) || now.modified() == null) {
        throw e;
      }
      return request.send(null, now.modified());
    }
  }
}
