package io.cadastre.server.api.http.request;

import io.cadastre.core.error.ErrorCode;

/** Which status an error has over HTTP, in one table; clients branch on the error's code. */
public final class HttpStatus {
  public static final int OK = 200;
  static final int NOT_MODIFIED = 304;
  static final int UNAUTHORIZED = 401;
  public static final int FORBIDDEN = 403;
  public static final int NOT_FOUND = 404;
  public static final int METHOD_NOT_ALLOWED = 405;
  public static final int UNSUPPORTED_MEDIA_TYPE = 415;

  /** The request is for another host. */
  public static final int MISDIRECTED = 421;

  private HttpStatus() {}

  /** No default branch: a new code does not compile until it has its place here. */
  public static int of(ErrorCode code) {
    return switch (code) {
      case INVALID_ARGUMENT, INVALID_PATH, UNSUPPORTED -> 400;
      case UNAUTHENTICATED -> UNAUTHORIZED;
      case PERMISSION_DENIED, READ_ONLY, MOUNT_INACTIVE, STORE_REFUSED -> FORBIDDEN;
      case NOT_FOUND -> NOT_FOUND;
      case ALREADY_EXISTS,
          NOT_A_DIRECTORY,
          NOT_A_FILE,
          NOT_EMPTY,
          CROSS_MOUNT,
          MOUNT_INSIDE,
          MOUNT_INTERSECTS,
          NOT_A_MOUNT,
          FILE_STATE,
          OUT_OF_SYNC,
          OPERATION_ID_REUSED,
          EPOCH_CHANGED,
          CANCELLED,
          STORE_ROOT_CHANGED ->
          409;
      case OPERATION_ID_EXPIRED, VIEW_EXPIRED, POSITION_EXPIRED -> 410;
      case INODE_CHANGED -> 412;
      case TOO_LARGE -> 413;
      case BUSY -> 429;
      case INTERNAL, CORRUPT -> 500;
      case STORE_UNAVAILABLE, PARTIAL -> 502;
      case NOT_LEADER, UNAVAILABLE, LOCK_TIMEOUT -> 503;
      case DEADLINE_EXCEEDED, OUTCOME_UNKNOWN -> 504;
    };
  }
}
