package io.cadastre.core.error;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The only exception that crosses component boundaries. It has a code, a constant message for the
 * user, and key/value context. A stack trace is never sent to a client.
 */
public final class MetadataException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final ErrorCode code;
  private final transient Map<String, String> context = new LinkedHashMap<>();

  /** Null if the advice follows from the code. */
  private transient RetryAdvice advice;

  public MetadataException(ErrorCode code, String message) {
    this(code, message, null);
  }

  public MetadataException(ErrorCode code, String message, Throwable cause) {
    // Expected failures are control flow on hot paths, so only a bug is worth a stack trace.
    super(message, cause, false, code.fault() == ErrorCode.Fault.BUG);
    this.code = code;
  }

  /** Adds context, which is shown after the message as {@code key=value}, and returns this. */
  public MetadataException with(String key, Object value) {
    context.put(key, String.valueOf(value));
    return this;
  }

  /** Overrides the advice that follows from the code, for example with a master's; returns this. */
  public MetadataException withAdvice(RetryAdvice given) {
    advice = given;
    return this;
  }

  /** Whether to retry, and whether the outcome of a change is known. */
  public RetryAdvice advice() {
    return advice != null
        ? advice
        : RetryAdvice.of(code, context != null && context.containsKey(RetryAdvice.GIVEN_UP));
  }

  public ErrorCode code() {
    return code;
  }

  public Map<String, String> context() {
    return context == null ? Map.of() : Map.copyOf(context);
  }

  public static MetadataException invalid(String field, String expected) {
    return new MetadataException(ErrorCode.INVALID_ARGUMENT, field + ": " + expected)
        .with("field", field);
  }

  public static MetadataException notFound(Object path) {
    return new MetadataException(ErrorCode.NOT_FOUND, "No such file or directory: " + path);
  }
}
