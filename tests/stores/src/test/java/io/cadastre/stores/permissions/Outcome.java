package io.cadastre.stores.permissions;

/**
 * The response to a call.
 *
 * @param detail the error, or the result of a read through Cadastre
 */
record Outcome(Verdict verdict, String detail) {
  static final Outcome DONE = new Outcome(Verdict.ALLOWED, "");

  enum Verdict {
    ALLOWED,
    /** Refused for lack of a permission. */
    DENIED,
    /** Refused because of what is at the path, such as nothing. */
    FAILED,
    /** An error that no call of this test should get. */
    BROKEN
  }

  boolean isAllowed() {
    return verdict == Verdict.ALLOWED;
  }

  boolean isDenied() {
    return verdict == Verdict.DENIED;
  }

  @Override
  public String toString() {
    return (verdict + " " + detail).strip();
  }
}
