package io.cadastre.cli.base;

import io.cadastre.core.error.ErrorCode;

/**
 * Every exit code of the command, in one table; scripts branch on these numbers, so a number never
 * changes its meaning. {@link #of(ErrorCode)} has no default branch: a new error code does not
 * compile until it has its place here.
 */
public enum ExitCodes {
  OK(0, "Success; for `test` and `exists`: true; for `diff`: no differences"),
  NO(
      1,
      "The path does not exist; for `test` and `exists`: false; for `fs wait`: timed out; an"
          + " online check or `diff` found a difference; a mount check failed; for `drill`: no failover happened"),
  USAGE(
      2,
      "Invalid command, option, path or value, or a missing confirmation; nothing was"
          + " done; for `diff`: any failure"),
  DENIED(
      3, "Permission denied by the path's permissions, a read-only mount or cluster, or the store"),
  CONFLICT(
      4,
      "Conflict with the state of the path: for example, it already exists, is not"
          + " empty, or has changed"),
  UNAVAILABLE(5, "Unavailable or timed out: no leader, unreachable masters or store, or overload"),
  UNKNOWN(6, "It is not known whether the change took effect; check before you retry"),
  PARTIAL(7, "Partial success; the output lists what failed; for `drill`: a limit was exceeded"),
  INTERNAL(8, "Internal error, corrupt data, or a local failure (disk full, missing program)"),
  DECLINED(9, "You declined a confirmation prompt; nothing was done"),
  INTERRUPTED(130, "Interrupted");

  private final int code;
  private final String meaning;

  ExitCodes(int code, String meaning) {
    this.code = code;
    this.meaning = meaning;
  }

  /** The number that the process exits with. */
  public int code() {
    return code;
  }

  /** One line for the reference page. */
  public String meaning() {
    return meaning;
  }

  /** The exit code for a failure that the cluster or the client reported. */
  public static ExitCodes of(ErrorCode error) {
    return switch (error) {
      case NOT_FOUND -> NO;
      case INVALID_ARGUMENT, INVALID_PATH, UNSUPPORTED, TOO_LARGE -> USAGE;
      case PERMISSION_DENIED, UNAUTHENTICATED, READ_ONLY, MOUNT_INACTIVE, STORE_REFUSED -> DENIED;
      case ALREADY_EXISTS,
          NOT_A_DIRECTORY,
          NOT_A_FILE,
          NOT_EMPTY,
          CROSS_MOUNT,
          MOUNT_INSIDE,
          MOUNT_INTERSECTS,
          NOT_A_MOUNT,
          INODE_CHANGED,
          FILE_STATE,
          OUT_OF_SYNC,
          OPERATION_ID_REUSED,
          VIEW_EXPIRED,
          POSITION_EXPIRED,
          EPOCH_CHANGED,
          CANCELLED,
          STORE_ROOT_CHANGED ->
          CONFLICT;
      case NOT_LEADER, BUSY, LOCK_TIMEOUT, UNAVAILABLE, DEADLINE_EXCEEDED, STORE_UNAVAILABLE ->
          UNAVAILABLE;
      case OUTCOME_UNKNOWN, OPERATION_ID_EXPIRED -> UNKNOWN;
      case PARTIAL -> PARTIAL;
      case INTERNAL, CORRUPT -> INTERNAL;
    };
  }
}
