package io.cadastre.core.error;

/**
 * All the ways in which a call can fail. One table next to the generated API maps the codes to the
 * wire format, and another maps them to the command line's exit codes. A code is never renamed,
 * because clients branch on its name.
 */
public enum ErrorCode {
  /** A field of the request is invalid. The message names the field and what was expected. */
  INVALID_ARGUMENT(Fault.CALLER, Retry.NEVER),
  /** A path is malformed: not absolute, not UTF-8, has {@code .} or {@code ..}, or is too long. */
  INVALID_PATH(Fault.CALLER, Retry.NEVER),
  /** The path does not exist. */
  NOT_FOUND(Fault.CALLER, Retry.NEVER),
  /** The path already exists. */
  ALREADY_EXISTS(Fault.CALLER, Retry.NEVER),
  /** A directory was expected. */
  NOT_A_DIRECTORY(Fault.CALLER, Retry.NEVER),
  /** A file was expected. */
  NOT_A_FILE(Fault.CALLER, Retry.NEVER),
  /** The directory still has entries. */
  NOT_EMPTY(Fault.CALLER, Retry.NEVER),
  /** The inode's owner, group and mode do not allow the operation. */
  PERMISSION_DENIED(Fault.CALLER, Retry.NEVER),
  /** The mount, or the whole cluster, is read-only. */
  READ_ONLY(Fault.CALLER, Retry.NEVER),
  /** The mount was restored from a backup and is not activated, so its store is not used. */
  MOUNT_INACTIVE(Fault.CALLER, Retry.NEVER),
  /** The rename is between two mounts, or between a mount and a path outside it. */
  CROSS_MOUNT(Fault.CALLER, Retry.NEVER),
  /** The operation would move, replace or remove a mount point, or a directory that holds one. */
  MOUNT_INSIDE(Fault.CALLER, Retry.NEVER),
  /** The store path intersects with that of another mount. */
  MOUNT_INTERSECTS(Fault.CALLER, Retry.NEVER),
  /** The path is not a mount point. */
  NOT_A_MOUNT(Fault.CALLER, Retry.NEVER),
  /** A condition of the request (inode id, change index) does not hold. */
  INODE_CHANGED(Fault.CALLER, Retry.NEVER),
  /** The file is not complete, or is complete already. */
  FILE_STATE(Fault.CALLER, Retry.NEVER),
  /** The subtree differs from its store; sync it first, or delete it unchecked. */
  OUT_OF_SYNC(Fault.CALLER, Retry.NEVER),
  /** The request or one of its records exceeds a limit, which the message names. */
  TOO_LARGE(Fault.CALLER, Retry.NEVER),
  /** This version does not support the request. */
  UNSUPPORTED(Fault.CALLER, Retry.NEVER),
  /** The caller is not authenticated. */
  UNAUTHENTICATED(Fault.CALLER, Retry.NEVER),
  /** The operation id was used before for a different request, or by another user. */
  OPERATION_ID_REUSED(Fault.CALLER, Retry.NEVER),
  /** The operation id is too old to tell whether the operation took effect. */
  OPERATION_ID_EXPIRED(Fault.CALLER, Retry.NEVER),
  /** The view of a resume token is gone. Restart the listing, or allow a newer view. */
  VIEW_EXPIRED(Fault.CALLER, Retry.NEVER),
  /** The request is for another cluster, or for an earlier epoch of this one. */
  EPOCH_CHANGED(Fault.CALLER, Retry.NEVER),

  /** A user has cancelled the call. A change was undone. */
  CANCELLED(Fault.CALLER, Retry.NEVER),
  /** A feed no longer has all changes after the position. List the directory again. */
  POSITION_EXPIRED(Fault.CALLER, Retry.NEVER),

  /** This master is not the leader; the context may name the leader. Nothing was done. */
  NOT_LEADER(Fault.CLUSTER, Retry.ELSEWHERE),
  /** A queue, table or limit is full. Nothing was done. */
  BUSY(Fault.CLUSTER, Retry.LATER),
  /** Another operation held the path's lock for longer than the caller waited. Nothing was done. */
  LOCK_TIMEOUT(Fault.CLUSTER, Retry.LATER),
  /** This master is starting, stopping or installing a snapshot. Nothing was done. */
  UNAVAILABLE(Fault.CLUSTER, Retry.ELSEWHERE),
  /** The deadline passed before anything was done. */
  DEADLINE_EXCEEDED(Fault.CLUSTER, Retry.LATER),
  /**
   * It is not known whether the operation took or will take effect. Retry with the same operation
   * id.
   */
  OUTCOME_UNKNOWN(Fault.CLUSTER, Retry.SAME_ID),

  /** The store did not respond, or returned an error. The namespace has not changed. */
  STORE_UNAVAILABLE(Fault.STORE, Retry.LATER),
  /**
   * The store refused because of its permissions, quota or state. The namespace has not changed.
   */
  STORE_REFUSED(Fault.STORE, Retry.NEVER),
  /** The store's root is not the one that was mounted. */
  STORE_ROOT_CHANGED(Fault.STORE, Retry.NEVER),
  /** Part of the request could not be read from the store; the rest was done. */
  PARTIAL(Fault.STORE, Retry.LATER),

  /** A defect in Cadastre. */
  INTERNAL(Fault.BUG, Retry.NEVER),
  /** Stored data fails its own checks. */
  CORRUPT(Fault.BUG, Retry.NEVER);

  /** The party that caused an error, and has to act on it. */
  public enum Fault {
    CALLER,
    CLUSTER,
    STORE,
    BUG
  }

  /** The class of an error. {@link RetryAdvice} turns it into what a client does. */
  public enum Retry {
    /** The same call will fail again. */
    NEVER,
    /** Retry after a pause, at the same master. */
    LATER,
    /** Retry immediately, at another master. */
    ELSEWHERE,
    /** Retry only with the same operation id. */
    SAME_ID
  }

  private final Fault fault;
  private final Retry retry;

  ErrorCode(Fault fault, Retry retry) {
    this.fault = fault;
    this.retry = retry;
  }

  public Fault fault() {
    return fault;
  }

  public Retry retry() {
    return retry;
  }

  /**
   * Returns whether this response to a mutation also proves that no earlier attempt with its
   * operation id took effect. A master returns the other codes before it looks the id up, or while
   * an earlier attempt may still be running.
   */
  public boolean settlesEarlierAttempts() {
    return switch (this) {
      case EPOCH_CHANGED, OPERATION_ID_EXPIRED, UNAUTHENTICATED, UNSUPPORTED, INTERNAL, CORRUPT ->
          false;
      default -> retry == Retry.NEVER;
    };
  }

  /** Returns whether a client may retry the call automatically. */
  public boolean retryable() {
    return retry != Retry.NEVER;
  }

  /**
   * Returns the code with this name, or {@link #INTERNAL} for an unknown name from a newer peer.
   */
  public static ErrorCode byName(String name) {
    for (ErrorCode code : values()) {
      if (code.name().equals(name)) {
        return code;
      }
    }
    return INTERNAL;
  }
}
