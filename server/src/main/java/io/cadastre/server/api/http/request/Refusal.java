package io.cadastre.server.api.http.request;

import io.cadastre.core.error.ErrorCode;

/** Thrown for a request that is no call yet: what is wrong lies in the HTTP around it. */
public final class Refusal extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final int status;

  public Refusal(int status, String message) {
    super(message, null, false, false);
    this.status = status;
  }

  public int status() {
    return status;
  }

  public ErrorCode code() {
    return status == HttpStatus.FORBIDDEN ? ErrorCode.PERMISSION_DENIED : ErrorCode.UNSUPPORTED;
  }
}
