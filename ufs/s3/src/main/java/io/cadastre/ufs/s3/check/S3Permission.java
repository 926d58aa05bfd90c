package io.cadastre.ufs.s3.check;

import io.cadastre.ufs.s3.S3Options;
import java.util.Arrays;
import java.util.List;

/**
 * The one table of the IAM permissions that a mount needs. {@link PermissionChecks}, {@link
 * IamPolicy} and the manual all follow it, so add a row whenever the store sends a new kind of
 * request.
 */
public enum S3Permission {
  LIST("s3:ListBucket", Need.ALWAYS, "listings and lookups"),
  GET("s3:GetObject", Need.ALWAYS, "lookups and renames"),
  PUT("s3:PutObject", Need.WRITABLE, "mkdir, renames, and the markers that keep directories"),
  DELETE("s3:DeleteObject", Need.WRITABLE, "deletes and renames"),
  ABORT("s3:AbortMultipartUpload", Need.WRITABLE, "cleaning up after a failed rename"),
  GET_TAGS("s3:GetObjectTagging", Need.WRITABLE, "renames in parts, also of objects without tags"),
  PUT_TAGS("s3:PutObjectTagging", Need.WRITABLE, "renames of objects with tags"),
  GET_RETENTION(
      "s3:GetObjectRetention",
      Need.WRITABLE,
      "seeing a retention, which a rename would otherwise drop"),
  GET_HOLD(
      "s3:GetObjectLegalHold",
      Need.WRITABLE,
      "seeing a legal hold, which a rename would otherwise drop"),
  GET_LOCK(
      "s3:GetBucketObjectLockConfiguration",
      Need.WRITABLE,
      "proving that the bucket would not lock the objects of --test-writes"),
  LIST_ANNOTATIONS(
      "s3:ListObjectAnnotations",
      Need.AWS,
      "renames in parts, also of objects without annotations"),
  PUT_ANNOTATION("s3:PutObjectAnnotation", Need.AWS, "renames of objects with annotations"),
  GET_ANNOTATION("s3:GetObjectAnnotation", Need.AWS, "renames of objects with annotations"),
  PUT_RETENTION("s3:PutObjectRetention", Need.OBJECT_LOCK, "renames of objects with a retention"),
  PUT_HOLD("s3:PutObjectLegalHold", Need.OBJECT_LOCK, "renames of objects with a legal hold"),
  PUT_ACL("s3:PutObjectAcl", Need.ACL, "every write"),
  DATA_KEY("kms:GenerateDataKey", Need.KMS, "every write"),
  DECRYPT("kms:Decrypt", Need.KMS, "renames"),
  QUEUE_ATTRIBUTES("sqs:GetQueueAttributes", Need.EVENTS, "detecting gaps in the events"),
  RECEIVE("sqs:ReceiveMessage", Need.EVENTS, "reading events"),
  DELETE_MESSAGE("sqs:DeleteMessage", Need.EVENTS, "acknowledging events");

  /** Which mounts need a permission. */
  public enum Need {
    ALWAYS("all"),
    WRITABLE("writable"),
    AWS("writable, on AWS"),
    /**
     * No option says this, and these permissions can lock data for years, so no policy has them.
     */
    OBJECT_LOCK("writable, in a bucket with Object Lock"),
    ACL("writable, with `s3.acl`"),
    KMS("writable, with SSE-KMS"),
    EVENTS("with `s3.events.queue`");

    public final String mounts;

    Need(String mounts) {
      this.mounts = mounts;
    }
  }

  /** What a permission is granted on. */
  enum Resource {
    /** The bucket, for keys with the mount's prefix. */
    PREFIX,
    OBJECTS,
    BUCKET,
    KEY,
    QUEUE
  }

  public final String action;
  public final Need need;
  public final String use;

  S3Permission(String action, Need need, String use) {
    this.action = action;
    this.need = need;
    this.use = use;
  }

  /** The permissions that a mount with these settings may need. */
  static List<S3Permission> of(S3Options options, boolean writable, boolean events) {
    return Arrays.stream(values())
        .filter(permission ->
            switch (permission.need) {
              case ALWAYS -> true;
              case WRITABLE, OBJECT_LOCK -> writable;
              case AWS -> writable && options.hasAwsEndpoint();
              case ACL -> writable && options.acl().isPresent();
              case KMS -> writable && options.encryption().usesKms();
              case EVENTS -> events;
            })
        .toList();
  }

  Resource resource() {
    return switch (this) {
      case LIST -> Resource.PREFIX;
      case GET_LOCK -> Resource.BUCKET;
      case DATA_KEY, DECRYPT -> Resource.KEY;
      case QUEUE_ATTRIBUTES, RECEIVE, DELETE_MESSAGE -> Resource.QUEUE;
      default -> Resource.OBJECTS;
    };
  }
}
