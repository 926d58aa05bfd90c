package io.cadastre.ufs.s3;

import io.cadastre.ufs.objects.ObjectLookup;
import io.cadastre.ufs.objects.ObjectStatus;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsException;
import java.util.Optional;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;

/** An object as HEAD describes it. Unlike a listing, that includes its {@link RequestStamp}. */
public record StampedObject(ObjectStatus status, HeadObjectResponse head) {

  /**
   * Returns empty if the key does not exist.
   *
   * @throws UfsException never UNKNOWN, because the request changes nothing
   */
  public static Optional<StampedObject> read(S3Bucket bucket, String key, StoreDeadline deadline) {
    try {
      return bucket
          .head(key, deadline)
          .flatMap(head ->
              new ObjectLookup(bucket)
                  .describe(key, S3Bucket.describe(key, head), deadline)
                  .map(status -> new StampedObject(status, head)));
    } catch (UfsException e) {
      throw e.beforeChange();
    }
  }

  public RequestStamp stamp() {
    return RequestStamp.of(head);
  }

  /** Whether it is a marker that Cadastre has created, and to which nobody has added attributes. */
  boolean isOwnMarker() {
    ObjectHeaders headers = ObjectHeaders.of(head, stamp());
    return status.isMarker()
        && status.size() == 0
        && stamp().isOfCreate()
        && head.metadata().size() == 1
        && headers.tags() == 0
        && !headers.hasLock();
  }

  CopyProof.Head asEvidence(S3Options options) {
    boolean mayLackStamp =
        !options.stampsHold() || !ObjectHeaders.of(head, RequestStamp.next()).hasStamp();
    return new CopyProof.Head(status, stamp(), mayLackStamp, null, null);
  }
}
