package io.cadastre.server.api.http.request;

import io.cadastre.core.api.proto.Caller;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.error.RetryAdvice;
import io.cadastre.core.json.ErrorJson;
import io.cadastre.core.json.Json;
import io.cadastre.server.api.call.Calls;
import io.cadastre.server.api.call.Principal;
import io.cadastre.server.api.http.transport.Exchange;
import io.cadastre.server.state.admission.User;
import io.cadastre.server.transaction.MetadataExceptions;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One request of the API and its response. Used by one thread at a time. */
public final class ApiExchange {
  public static final String USER = "Cadastre-User";
  static final String GROUPS = "Cadastre-Groups";
  private static final String WARNING = "Cadastre-Warning";
  private static final Pattern NOT_IN_A_HEADER = Pattern.compile("[^ -~]");
  private static final String NOBODY = "nobody";
  private static final Pattern PERCENT_ENCODED =
      Pattern.compile("UTF-8''((?:[^%]|%\\p{XDigit}{2})*+)");
  private static final Pattern COMMA = Pattern.compile("\\s*,\\s*");
  private static final Logger LOG = LoggerFactory.getLogger(ApiExchange.class);

  private final Exchange exchange;
  private final Workers workers;
  private final String groupId;
  private Arguments arguments;
  private Principal principal;
  private Caller assigned;
  private String operation = "http_request";
  private boolean counted;
  private BiConsumer<String, ErrorCode> counter = (name, code) -> {};
  private Runnable rightCheck = () -> {};

  public ApiExchange(Exchange exchange, Workers workers, String groupId) {
    this.exchange = exchange;
    this.workers = workers;
    this.groupId = groupId;
  }

  public Exchange http() {
    return exchange;
  }

  public Workers workers() {
    return workers;
  }

  /** What the request says, and who sent it: known once it is in order. */
  public void read(Arguments said, Principal sender) {
    arguments = said;
    said.onWarning(warning -> setHeader(WARNING, NOT_IN_A_HEADER.matcher(warning).replaceAll("?")));
    principal = sender;
  }

  /** Makes the request's calls as this caller, whatever its headers say. */
  public void actAs(Caller caller, Principal sender) {
    assigned = caller;
    principal = sender;
  }

  /** Runs this check now, and again before a successful response is sent. */
  public void require(Runnable right) {
    right.run();
    rightCheck = right;
  }

  public Arguments arguments() {
    return arguments;
  }

  /** The Raft group of this master, which ETags name. */
  public String groupId() {
    return groupId;
  }

  /** Who is there. */
  public Principal principal() {
    return principal;
  }

  /** Whom the request names; who is nobody proven and names nobody is nobody. */
  public Caller caller() {
    return caller(principal);
  }

  /** The same, before the request is read. */
  public Caller caller(Principal sender) {
    if (assigned != null) {
      return assigned;
    }
    String user = text(USER).orElse(sender.proof() == null ? NOBODY : "");
    Caller.Builder caller = Caller.newBuilder().setUser(user);
    text(GROUPS).ifPresent(groups -> caller.addAllGroups(List.of(COMMA.split(groups.trim()))));
    return caller.build();
  }

  /**
   * Resolves the caller of a listing or a diff.
   *
   * @throws MetadataException as {@link Calls#caller} does, which has then written an audit line
   */
  public io.cadastre.server.transaction.access.Caller resolveCaller(
      Calls calls, String name, String path) {
    operation = name;
    try {
      return calls.caller("", caller(), principal, name, path);
    } catch (MetadataException e) {
      markCounted();
      throw e;
    }
  }

  /** Sets what counts a failure that no call has counted, by its operation and code. */
  public void countWith(BiConsumer<String, ErrorCode> failures) {
    counter = failures;
  }

  /** Notes that a call has counted the failure with which this request is about to end. */
  public void markCounted() {
    counted = true;
  }

  /** Counts the failure of this request, unless it is counted already. */
  public void countFailure(String name, Throwable failure) {
    if (!counted) {
      counted = true;
      counter.accept(
          name,
          failure instanceof Refusal refusal
              ? refusal.code()
              : MetadataExceptions.unwrap(failure).code());
    }
  }

  /** A header that holds names: percent-encoded as in RFC 8187, in UTF-8, or else in Latin-1. */
  private Optional<String> text(String name) {
    return header(name).map(ApiExchange::unescaped).map(ApiExchange::decoded);
  }

  private static String unescaped(String value) {
    Matcher encoded = PERCENT_ENCODED.matcher(value);
    return encoded.matches()
        ? URLDecoder.decode(encoded.group(1).replace("+", "%2B"), StandardCharsets.ISO_8859_1)
        : value;
  }

  private static String decoded(String latin1) {
    return Arguments.utf8(latin1.getBytes(StandardCharsets.ISO_8859_1), latin1.length())
        .orElse(latin1);
  }

  public Optional<String> header(String name) {
    return Optional.ofNullable(exchange.request().header(name));
  }

  public void setHeader(String name, String value) {
    exchange.setHeader(name, value);
  }

  /** Continues on the connection's event loop. An exception becomes the response. */
  public void onEventLoop(Runnable step) {
    exchange.execute(() -> run(step));
  }

  /**
   * Continues on a thread that may block, in this user's share. An exception becomes the response.
   */
  public void onBlockingThread(User user, Runnable step) {
    workers.blocking(user).execute(() -> run(exchange.isOpen() ? step : exchange::abort));
  }

  private void run(Runnable step) {
    try {
      step.run();
    } catch (RuntimeException e) {
      fail(e);
    }
  }

  /** Sends the whole response. */
  public void answer(int status, Json json) {
    answer(status, json.toLine());
  }

  /** Sends the whole response, which is JSON. */
  public void answer(int status, byte[] body) {
    if (status == HttpStatus.OK) {
      rightCheck.run();
    }
    setHeader("Content-Type", "application/json");
    if (status == HttpStatus.UNAUTHORIZED) {
      // RFC 9110, section 15.5.2, requires a challenge.
      setHeader("WWW-Authenticate", "Bearer realm=\"cadastre\"");
    }
    exchange.respond(status, body);
  }

  /** Responds that the client's copy is current. */
  public void answerUnchanged() {
    exchange.respond(HttpStatus.NOT_MODIFIED, new byte[0]);
  }

  /** Responds with an error, or disconnects if the response has begun. */
  public void fail(Throwable failure) {
    countFailure(operation, failure);
    if (failure instanceof Refusal refusal) {
      answer(
          refusal.status(),
          ErrorJson.of(new MetadataException(refusal.code(), refusal.getMessage())));
      return;
    }
    MetadataException error = MetadataExceptions.unwrap(failure);
    logIfBug(error);
    if (exchange.hasBegun()) {
      exchange.abort();
      return;
    }
    if (error.advice().retry() != RetryAdvice.Retry.NEVER) {
      setHeader("Retry-After", "1");
    }
    answer(HttpStatus.of(error.code()), ErrorJson.of(error));
  }

  public static void logIfBug(MetadataException error) {
    if (error.code().fault() == ErrorCode.Fault.BUG) {
      LOG.error("An HTTP request failed with an internal error", error);
    }
  }

  /** Responds with this JSON, or with its failure, once it is complete. */
  public void answerLater(CompletableFuture<byte[]> json) {
    json.whenComplete((body, failure) ->
        onEventLoop(failure == null ? () -> answer(HttpStatus.OK, body) : () -> fail(failure)));
  }
}
