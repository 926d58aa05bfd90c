package io.cadastre.ufs.spi;

/**
 * The result of one check of a {@link CheckRun}.
 *
 * @param detail what the check has seen, or why it did not run
 * @param remedy what the user should do; empty if there is nothing to do
 */
public record Finding(Status status, String detail, String remedy) {
  /** The verdict of a check. */
  public enum Status {
    OK,
    /** The mount works, but with a limitation. */
    WARNING,
    /** Ordinary use of the mount fails, or gives wrong results. */
    FAILED,
    /** The check did not run, so it proves nothing. */
    SKIPPED
  }

  public static Finding ok(String detail) {
    return new Finding(Status.OK, detail, "");
  }

  public static Finding warning(String detail, String remedy) {
    return new Finding(Status.WARNING, detail, remedy);
  }

  public static Finding failed(String detail, String remedy) {
    return new Finding(Status.FAILED, detail, remedy);
  }

  /** A failed request, with the remedy that its kind suggests. */
  public static Finding failed(UfsException failure) {
    if (failure.kind() == UfsException.Kind.DENIED) {
      return failed(failure.getMessage(), "Grant that access to the mount's identity in the store");
    }
    return failed(
        failure.getMessage(),
        failure.retryable()
            ? "Check that the store is running, and that this master can reach it"
            : "Correct the URI, the options or the store, and check again");
  }

  public static Finding skipped(String reason) {
    return new Finding(Status.SKIPPED, reason, "");
  }
}
