package io.cadastre.ufs.azure;

import com.azure.core.http.HttpHeaderName;
import com.azure.core.http.HttpResponse;
import io.cadastre.ufs.spi.UfsException.Kind;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import java.util.Set;

/**
 * A response of the service that is not a success. It keeps only the status and a few headers,
 * because the body of a failed authentication repeats signatures.
 */
final class ErrorResponse extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private static final HttpHeaderName ERROR_CODE = HttpHeaderName.fromString("x-ms-error-code");

  /** A timeout, throttling, or a failure of the service or of a proxy. */
  private static final Set<Integer> PASSING = Set.of(408, 429, 500, 502, 503, 504);

  private static final Set<String> NO_CONTAINER =
      Set.of("ContainerNotFound", "ContainerBeingDeleted");

  private static final String OTHER_CAUSES =
      ". Also check the account's firewall and this master's clock";

  private final int status;
  private final String code;
  private final long retryAfterMillis;
  private final String date;

  ErrorResponse(HttpResponse response) {
    super(null, null, false, false);
    status = response.getStatusCode();
    code = header(response, ERROR_CODE, "\\w{1,100}").orElse("");
    retryAfterMillis =
        header(response, HttpHeaderName.RETRY_AFTER, "\\d{1,6}")
            .map(seconds -> Long.parseLong(seconds) * 1_000)
            .orElse(0L);
    date = header(response, HttpHeaderName.DATE, ".*").orElse("");
  }

  private static Optional<String> header(HttpResponse response, HttpHeaderName name, String form) {
    return Optional.ofNullable(response.getHeaderValue(name)).filter(value -> value.matches(form));
  }

  @Override
  public String getMessage() {
    return ("status " + status + " " + code).strip();
  }

  /** The pause that the service has asked for; 0 if it has not. */
  long retryAfterMillis() {
    return retryAfterMillis;
  }

  /** A partition at its limit responds with ServerBusy or OperationTimedOut. */
  boolean isThrottling() {
    return status == 429 || code.equals("ServerBusy") || code.equals("OperationTimedOut");
  }

  boolean isPassing() {
    return PASSING.contains(status);
  }

  /** Whether the service may have objected to the path, and not to the container or the caller. */
  boolean mayConcernPath() {
    return (status == 400 || status == 404 || status == 409) && !NO_CONTAINER.contains(code);
  }

  /** Never ABSENT, because a listing of a missing prefix succeeds. */
  Kind kind() {
    if (status == 401 || status == 403) {
      return Kind.DENIED;
    }
    return isPassing() || status == 404 || NO_CONTAINER.contains(code)
        ? Kind.UNKNOWN
        : Kind.REFUSED;
  }

  /** The usual cause, as a clause to append; empty if the code says enough. */
  String hint(AzureCredentials credentials) {
    if (NO_CONTAINER.contains(code)) {
      return "; the container does not exist";
    }
    if (code.equals("InvalidHeaderValue")) {
      return "; the server may lack API version " + BlobService.VERSION.getVersion();
    }
    if (status == 404) {
      return "; if "
          + AzureOptions.ENDPOINT
          + " is set, it must be the URL of the account, without a container";
    }
    return kind() == Kind.DENIED ? "; " + denial(credentials) : "";
  }

  private String denial(AzureCredentials credentials) {
    if (credentials instanceof AzureCredentials.Sas sas) {
      return denial(sas);
    }
    return (credentials instanceof AzureCredentials.Identity
            ? "the identity of " + credentials + " needs the role Storage Blob Data Reader"
            : "the key in "
                + credentials
                + " must be a current one of this account, and the account must allow shared keys")
        + OTHER_CAUSES;
  }

  /** The service's own clock decides whether a token is valid. */
  private String denial(AzureCredentials.Sas sas) {
    String token = "the token in " + sas;
    Optional<Instant> now = time();
    Optional<Instant> start = sas.time("st");
    Optional<Instant> expiry = sas.time("se");
    if (now.isPresent() && expiry.filter(time -> !time.isAfter(now.get())).isPresent()) {
      return token + " expired at " + expiry.get();
    }
    if (now.isPresent() && start.filter(now.get()::isBefore).isPresent()) {
      return token + " is not valid before " + start.get();
    }
    return token
        + " must be for this container and allow listing; it has the permissions '"
        + sas.parameter("sp").orElse("of a stored policy")
        + "'"
        + expiry.map(time -> " until " + time).orElse("")
        + OTHER_CAUSES;
  }

  private Optional<Instant> time() {
    try {
      return Optional.of(DateTimeFormatter.RFC_1123_DATE_TIME.parse(date, Instant::from));
    } catch (DateTimeParseException e) {
      return Optional.empty();
    }
  }
}
