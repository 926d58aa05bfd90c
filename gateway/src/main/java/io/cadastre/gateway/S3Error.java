package io.cadastre.gateway;

import io.cadastre.core.error.MetadataException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An error response, with one of S3's codes. */
final class S3Error extends RuntimeException {
  private static final long serialVersionUID = 1L;
  private static final Logger LOG = LoggerFactory.getLogger(S3Error.class);

  private final int status;
  private final String code;

  S3Error(int status, String code, String message) {
    super(message, null, false, false);
    this.status = status;
    this.code = code;
  }

  static S3Error invalid(String message) {
    return new S3Error(400, "InvalidArgument", message);
  }

  static S3Error denied(String message) {
    return new S3Error(403, "AccessDenied", message);
  }

  static S3Error incomplete(String message) {
    return new S3Error(400, "IncompleteBody", message);
  }

  static S3Error malformedXml(String message) {
    return new S3Error(400, "MalformedXML", message);
  }

  static S3Error unsupported(String what) {
    return new S3Error(501, "NotImplemented", "The gateway does not support " + what);
  }

  static S3Error unavailable(String message) {
    return new S3Error(503, "ServiceUnavailable", message);
  }

  /** Maps any failure of a request to its response, and logs it if it is a bug. */
  static S3Error of(Throwable failure) {
    Throwable cause = Async.cause(failure);
    if (cause instanceof S3Error error) {
      return error;
    }
    if (cause instanceof MetadataException cluster) {
      String message = cluster.getMessage();
      return switch (cluster.code()) {
        case PERMISSION_DENIED, READ_ONLY, MOUNT_INACTIVE -> denied(message);
        case INVALID_ARGUMENT, INVALID_PATH, TOO_LARGE -> invalid(message);
        case UNSUPPORTED -> new S3Error(501, "NotImplemented", message);
        case BUSY, LOCK_TIMEOUT -> new S3Error(503, "SlowDown", message);
        default ->
            unavailable("A call to the cluster failed with " + cluster.code() + ": " + message);
      };
    }
    LOG.error("A request failed unexpectedly", cause);
    return new S3Error(500, "InternalError", "The gateway failed; its log has the details");
  }

  int status() {
    return status;
  }

  String code() {
    return code;
  }
}
