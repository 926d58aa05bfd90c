package io.cadastre.ufs.s3;

import io.cadastre.core.mount.CannedAcl;
import io.cadastre.ufs.s3.request.Encryption;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.AbortedException;
import software.amazon.awssdk.core.exception.ApiCallAttemptTimeoutException;
import software.amazon.awssdk.core.exception.ApiCallTimeoutException;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.http.HttpStatusCode;

/**
 * The one table from what the SDK throws to kinds. What is not in it is UNKNOWN, which is always
 * safe. Stateless.
 */
public final class S3Errors {
  private static final String NO_SUCH_BUCKET = "NoSuchBucket";

  private static final Map<String, Kind> BY_CODE =
      Map.ofEntries(
          Map.entry("NoSuchKey", Kind.ABSENT),
          // The bucket has gone, and with it every answer about what is in it.
          Map.entry(NO_SUCH_BUCKET, Kind.UNKNOWN),
          Map.entry("RequestTimeout", Kind.UNKNOWN),
          Map.entry("ExpiredToken", Kind.DENIED),
          Map.entry("TokenRefreshRequired", Kind.DENIED),
          Map.entry("InvalidToken", Kind.DENIED),
          Map.entry("InvalidObjectState", Kind.REFUSED),
          Map.entry("ObjectNotInActiveTierError", Kind.REFUSED),
          Map.entry("NotImplemented", Kind.UNSUPPORTED),
          Map.entry("PreconditionFailed", Kind.PRECONDITION));

  private static final Map<Integer, Kind> BY_STATUS =
      Map.ofEntries(
          Map.entry(301, Kind.REFUSED),
          Map.entry(307, Kind.REFUSED),
          Map.entry(400, Kind.REFUSED),
          Map.entry(401, Kind.DENIED),
          Map.entry(403, Kind.DENIED),
          Map.entry(404, Kind.ABSENT),
          Map.entry(405, Kind.UNSUPPORTED),
          Map.entry(409, Kind.PRECONDITION),
          Map.entry(412, Kind.PRECONDITION),
          Map.entry(501, Kind.UNSUPPORTED));

  /**
   * Answers below 500 after which a request may have been carried out all the same: a time-out, and
   * "too many requests", which also proxies say.
   */
  private static final Set<Integer> UNCLEAR = Set.of(408, 429);

  /** Denials that end when the credentials are renewed. */
  private static final Set<String> EXPIRED = Set.of("ExpiredToken", "TokenRefreshRequired");

  private static final int NOT_SUCCESSFUL = 300;
  private static final int NOT_FOUND = 404;
  private static final int CONFLICT = 409;
  private static final int PRECONDITION_FAILED = 412;
  private static final int SERVER_ERROR = 500;
  private static final int NOT_IMPLEMENTED = 501;
  private static final int BAD_GATEWAY = 502;
  private static final int GATEWAY_TIMEOUT = 504;

  private S3Errors() {}

  /**
   * Whether a store that answers with this status has refused the request. All else is open: a 5xx
   * may come from a proxy that has lost the store after it had done the work, and a 200 may have an
   * error in its body.
   */
  static boolean isRefusal(int status) {
    return status == NOT_IMPLEMENTED
        || (status >= NOT_SUCCESSFUL && status < SERVER_ERROR && !UNCLEAR.contains(status));
  }

  /**
   * Whether a change was refused for what is in the store. If the request arrived twice, this is
   * the answer to the second, about what the first has done: it says that nothing has changed only
   * after a look.
   */
  static boolean isDisputed(UfsException failure) {
    return failure.kind() == Kind.PRECONDITION || failure.kind() == Kind.ABSENT;
  }

  /** Whether the last thing that the store said is that there is an object already. */
  static boolean isTaken(UfsException failure) {
    return lastStatus(failure) == PRECONDITION_FAILED;
  }

  /** Whether the last attempt did not find its key or upload, whatever earlier attempts did. */
  static boolean isGone(UfsException failure) {
    return lastStatus(failure) == NOT_FOUND
        && (failure.kind() == Kind.ABSENT || failure.retryable());
  }

  static boolean isInternalError(UfsException failure) {
    return lastStatus(failure) == SERVER_ERROR;
  }

  /** Whether a concurrent request for the same key made the store refuse this one. */
  static boolean isConflict(UfsException failure) {
    return failure.kind() == Kind.PRECONDITION && lastStatus(failure) == CONFLICT;
  }

  private static int lastStatus(UfsException failure) {
    return failure.getCause() instanceof AwsServiceException e ? e.statusCode() : 0;
  }

  /** Whether the store itself, and no proxy, has responded that the request rate is too high. */
  static boolean isSlowDown(RuntimeException failure) {
    return failure instanceof AwsServiceException e && code(e).equals("SlowDown");
  }

  /**
   * The response to a HEAD has no error code, so only its request ID shows that the store is up.
   */
  static boolean isThrottling(AwsServiceException failure) {
    return failure.isThrottlingException()
        || (failure.statusCode() == HttpStatusCode.SERVICE_UNAVAILABLE
            && code(failure).isEmpty()
            && failure.requestId() != null);
  }

  /** For a change that reads the store again when it is repeated. */
  static UfsException retryableIfDisputed(UfsException failure) {
    return isDisputed(failure)
        ? new UfsException(Kind.UNAVAILABLE, failure.getMessage(), failure)
        : failure;
  }

  public static Kind kindOf(RuntimeException failure) {
    if (failure instanceof AwsServiceException e) {
      Kind byCode = BY_CODE.get(code(e));
      return byCode != null ? byCode : BY_STATUS.getOrDefault(e.statusCode(), Kind.UNKNOWN);
    }
    return String.valueOf(failure.getMessage()).startsWith(S3Credentials.FAILED)
        ? Kind.UNAVAILABLE
        : Kind.UNKNOWN;
  }

  /**
   * Returns a part of a successful response. Call it within the request, whose outcome is unknown
   * without that part.
   */
  static <T> T required(T value, String name) {
    if (value == null) {
      throw SdkClientException.create("The store's response has no " + name);
    }
    return value;
  }

  /** The store's error code; empty if it has sent none. */
  public static String code(UfsException failure) {
    return failure.getCause() instanceof AwsServiceException e ? code(e) : "";
  }

  public static String code(AwsServiceException failure) {
    return failure.awsErrorDetails() == null || failure.awsErrorDetails().errorCode() == null
        ? ""
        : failure.awsErrorDetails().errorCode();
  }

  /** For a user: the store's code and words, or why there are none. */
  static String reasonOf(RuntimeException failure) {
    if (failure instanceof AwsServiceException e) {
      String text = e.awsErrorDetails() == null ? null : e.awsErrorDetails().errorMessage();
      String told = text == null ? "" : ": " + text;
      String status = (e.statusCode() + " " + code(e)).strip();
      return switch (e.statusCode()) {
        case 301, 307 -> "the bucket is in another region; set " + S3Options.REGION + told;
        case 403 ->
            kindOf(e) == Kind.REFUSED
                ? "the object is archived; restore it and change its storage class (" + status + ")"
                : "access denied (" + status + told + ")";
        default -> status + told;
      };
    } else if (failure instanceof ApiCallTimeoutException
        || failure instanceof ApiCallAttemptTimeoutException) {
      return "the store did not respond in time";
    } else if (failure instanceof AbortedException) {
      return "the request was interrupted";
    }
    Throwable root = failure;
    while (root.getCause() != null && root.getCause() != root) {
      root = root.getCause();
    }
    String message = String.valueOf(failure.getMessage());
    String cause = String.valueOf(root.getMessage());
    return message.contains(cause) ? message : message + ": " + cause;
  }

  /** `Cannot <action> <uri>: <reason>`. */
  public static UfsException failed(
      Kind kind, String action, String uri, RuntimeException failure) {
    String message = "Cannot " + action + " " + uri + ": " + reasonOf(failure);
    if (failure instanceof AwsServiceException e && EXPIRED.contains(code(e))) {
      return new UfsException(kind, message, true, failure);
    }
    // No outage: whoever named the bucket has to look.
    return failure instanceof AwsServiceException e && code(e).equals(NO_SUCH_BUCKET)
        ? new UfsException(kind, message, false, failure)
        : new UfsException(kind, message, failure);
  }

  /** S3 does not say which condition of a policy has denied a write, so this names each remedy. */
  static UfsException withRemedyForWrite(UfsException failure, S3Options options) {
    String code = failure.getCause() instanceof AwsServiceException e ? code(e) : "";
    List<String> remedies = new ArrayList<>();
    if (code.equals("AccessControlListNotSupported")) {
      remedies.add("the bucket has ACLs disabled, so remove the option " + CannedAcl.OPTION);
    } else if (isAccessDenied(failure)) {
      remedies.add(
          "check that the masters have s3:PutObject"
              + (options.acl().isPresent() ? " and s3:PutObjectAcl" : ""));
      if (options.encryption().headers().isEmpty()) {
        remedies.add("if the bucket's policy requires encryption, set " + Encryption.ALGORITHM);
      }
      if (options.acl().isEmpty()) {
        remedies.add(
            "if the policy requires an ACL, set "
                + CannedAcl.OPTION
                + "=bucket-owner-full-control");
      }
    }
    return remedies.isEmpty()
        ? failure
        : new UfsException(
            failure.kind(),
            failure.getMessage() + "; " + String.join("; ", remedies),
            failure.getCause());
  }

  /** Whether a policy has denied the request, as opposed to a wrong key, signature or clock. */
  static boolean isAccessDenied(UfsException failure) {
    return failure.kind() == Kind.DENIED
        && failure.getCause() instanceof AwsServiceException e
        && (code(e).isEmpty() || code(e).equals("AccessDenied"));
  }

  /** Whether a late attempt has replaced a part, so that its ETag is no longer the known one. */
  static boolean isInvalidPart(UfsException failure) {
    return failure.getCause() instanceof AwsServiceException e && code(e).equals("InvalidPart");
  }

  /** Whether the store may still be working on a request, because it has not responded to it. */
  static boolean isUnanswered(UfsException failure) {
    int status = lastStatus(failure);
    return failure.inFlight()
        && (status == 0 || status == BAD_GATEWAY || status == GATEWAY_TIMEOUT);
  }

  /** What some stores say to requests that are too new for them. */
  public static boolean isInvalidArgument(UfsException failure) {
    return failure.kind() == Kind.REFUSED
        && failure.getCause() instanceof AwsServiceException e
        && code(e).equals("InvalidArgument");
  }

  /** Garage's response to UploadPartCopy for a small source. AWS has other uses for this code. */
  public static boolean isSmallPartRefused(UfsException failure, S3Options options) {
    return !options.aws()
        && failure.kind() == Kind.REFUSED
        && code(failure).equals("InvalidRequest");
  }

  static boolean isFromSwift(UfsException failure) {
    return failure.getCause() instanceof AwsServiceException e
        && e.awsErrorDetails() != null
        && S3Bucket.isSwift(e.awsErrorDetails().sdkHttpResponse());
  }

  static boolean isInvalidStorageClass(UfsException failure) {
    return failure.kind() == Kind.REFUSED && code(failure).equals("InvalidStorageClass");
  }
}
