package io.cadastre.hadoop.http;

import io.cadastre.hadoop.config.Settings;
import io.cadastre.hadoop.config.Trust;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UnsupportedEncodingException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLSocketFactory;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.security.AccessControlException;

/**
 * The cluster's HTTP API. A request tries the masters in the order of {@link Routing}, while they
 * fail or advise a retry, until {@link Settings#TIMEOUT} has passed. A change keeps its operation
 * id on the way, so that it takes effect once. The timeout restarts whenever a master reports that
 * the change has advanced. Thread-safe.
 */
public final class Masters {
  private static final String LEADER_HEADER = "Cadastre-Leader";

  /** The same for all file systems of a JVM, so that they use the same connections. */
  private static final long ROUTING_SEED = new SecureRandom().nextLong();

  /** How much longer the client waits for a response than a master works on a call. */
  private static final int SLACK_MILLIS = 5_000;

  private static final long PAUSE_MILLIS = 200;

  /** So many reports of a change's progress fit into the timeout. */
  private static final int REPORTS_PER_TIMEOUT = 4;

  /** The number of answers with the advice "limited" after which a request fails. */
  private static final int MAX_LIMITED_ANSWERS = 3;

  private static final long NANOS = 1_000_000;

  private static final String UNKNOWN =
      "It is not known whether the change took effect; check before you retry.";

  private final List<String> masters;
  private final String token;
  private final Map<String, String> caller;
  private final Map<String, String> syncHeaders;
  private final List<Endpoint> endpoints = new ArrayList<>();
  private final List<HealthCheck> healthChecks = new ArrayList<>();
  private final int timeoutMillis;
  private final int silenceMillis;
  private final Routing routing;
  private final Epochs epochs;
  private final OperationIds operationIds = new OperationIds();
  private final Savings savings = new Savings();

  /**
   * @param caller the headers that name the user; empty for the user of the token
   */
  public Masters(Configuration configuration, Map<String, String> caller) throws IOException {
    this(configuration, caller, Epochs.GRACE_MILLIS, HealthCheck.SILENCE_MILLIS);
  }

  /** As above, with other waits for slow masters: before the first request, and during each. */
  Masters(
      Configuration configuration, Map<String, String> caller, long graceMillis, int silenceMillis)
      throws IOException {
    masters = Settings.masters(configuration);
    token = configuration.getTrimmed(Settings.TOKEN, "");
    this.caller = caller;
    syncHeaders = Settings.syncHeaders(configuration);
    timeoutMillis = Settings.timeoutMillis(configuration);
    Settings.warnOfBareInterval(configuration);
    Settings.warnOfRemovedKey(configuration);
    // A single master has no substitute, so its health does not matter.
    this.silenceMillis = masters.size() == 1 ? Integer.MAX_VALUE : silenceMillis;
    String ca = configuration.getTrimmed(Settings.TLS_CA, "");
    SSLSocketFactory trust = ca.isEmpty() ? null : Trust.in(ca);
    for (String master : masters) {
      Endpoint endpoint = Endpoint.of(master, trust);
      endpoints.add(endpoint);
      healthChecks.add(new HealthCheck(endpoint));
    }
    routing = new Routing(masters, ROUTING_SEED, System::nanoTime);
    epochs = new Epochs(masters, this::probe, graceMillis);
  }

  public Savings savings() {
    return savings;
  }

  /** Reads a successful response. If it throws, the request is sent again. */
  public interface Reader<T> {
    T read(Response response) throws IOException;
  }

  /** One object, by GET. */
  public Map<String, Object> get(String route, Map<String, String> parameters) throws IOException {
    return get(route, parameters, Collections.emptyMap());
  }

  public Map<String, Object> get(
      String route, Map<String, String> parameters, Map<String, String> more) throws IOException {
    return lines(route, parameters, more, Masters::object);
  }

  /** A response of many lines, by GET. */
  public <T> T lines(
      String route, Map<String, String> parameters, Map<String, String> more, Reader<T> reader)
      throws IOException {
    Map<String, String> headers = headers();
    headers.putAll(more);
    return ask(new Request(route + query(parameters), headers, null), reader);
  }

  /** A change. */
  public Map<String, Object> post(String route, Map<String, ?> body) throws IOException {
    Map<String, String> headers = headers();
    headers.put("Content-Type", "application/json");

    long sequence = operationIds.open(headers);
    try {
      Map<String, Object> members = new LinkedHashMap<>();
      members.put(ClientVersion.FIELD, ClientVersion.VERSION);
      members.putAll(body);
      byte[] json = Json.write(members).getBytes(StandardCharsets.UTF_8);
      return ask(new Request(route, headers, json), Masters::object);
    } finally {
      operationIds.close(sequence);
    }
  }

  private <T> T ask(Request request, Reader<T> reader) throws IOException {
    long start = System.nanoTime();
    epochs.survey();
    syncHeaders.forEach(request.headers()::putIfAbsent);
    request
        .headers()
        .put("Cadastre-Progress", Math.max(1_000, timeoutMillis / REPORTS_PER_TIMEOUT) + "ms");
    savings.report(request.headers());
    List<Integer> order = routing.order(request.isChange());
    int limitedAnswers = 0;
    String progressId = null;
    for (int attempt = 1; ; attempt++) {
      int master = order.get((attempt - 1) % order.size());
      IOException failure;
      try {
        T result = attempt(master, request, reader);
        routing.served(master);
        return result;
      } catch (IOException e) {
        failure = e;
      }
      String reported = failure instanceof Refusal ? ((Refusal) failure).progressId() : null;
      if (reported != null && !reported.equals(progressId)) {
        progressId = reported;
        request.headers().put("Cadastre-Progress-Id", reported);
        start = System.nanoTime();
        // The same master again.
        attempt--;
        continue;
      }
      Refusal.Retry retry = advice(failure);
      noteFailure(master, request, failure);
      // Endpoint or a proxy may send a request twice and show only the second result. So once a
      // change is written, only a final response says what became of it.
      boolean isFinal = failure instanceof Refusal && ((Refusal) failure).isFinal();
      boolean maybeDone = request.isChange() && request.wasWritten() && !isFinal;
      if (retry == Refusal.Retry.LIMITED) {
        limitedAnswers++;
      }
      // Rounded up, so that the shortest timeout, 1 ms, never allows a second round of attempts.
      long elapsedMillis = (System.nanoTime() - start) / NANOS + 1;
      if (retry == Refusal.Retry.NEVER
          || limitedAnswers == MAX_LIMITED_ANSWERS
          || (attempt >= masters.size() && elapsedMillis >= timeoutMillis)) {
        throw maybeDone ? unknown(failure) : failure;
      }
      if (retry == Refusal.Retry.LIMITED || attempt % masters.size() == 0) {
        pause(maybeDone);
      }
    }
  }

  private <T> T attempt(int master, Request request, Reader<T> reader) throws IOException {
    epochs.prepare(request.headers());
    Response response =
        endpoints
            .get(master)
            .send(request, timeoutMillis + SLACK_MILLIS, silenceMillis, () -> works(master));
    try {
      epochs.saw(masters.get(master), response);
      boolean leaderKnown = routing.sawLeader(response.header(LEADER_HEADER));
      if (response.status() != Response.OK) {
        throw Refusal.of(response.status(), response.text());
      }
      T result = reader.read(response);
      if (request.isChange() && !leaderKnown) {
        routing.assumeLeader(master);
      }
      return result;
    } catch (IOException | RuntimeException e) {
      response.close();
      throw e;
    }
  }

  private void noteFailure(int master, Request request, IOException failure) {
    if (advice(failure) != Refusal.Retry.UNTIL_TIMEOUT) {
      routing.served(master);
    } else if (!(failure instanceof Refusal) || !request.isChange()) {
      // A refused change says nothing about this master: any other would forward it to the leader.
      routing.failed(master);
    }
  }

  private boolean works(int master) {
    try {
      return healthChecks.get(master).passes(headers());
    } catch (IOException e) {
      return true; // The token cannot be read now, which is not the master's fault.
    }
  }

  private Response probe(String url) throws IOException {
    int master = masters.indexOf(url);
    Request request = new Request(Epochs.PROBE, headers(), null);
    try {
      Response response = endpoints.get(master).send(request, timeoutMillis + SLACK_MILLIS);
      routing.sawLeader(response.header(LEADER_HEADER));
      return response;
    } catch (IOException e) {
      routing.failed(master);
      throw e;
    }
  }

  /** A listing that ends with an error has that error as its cause. */
  private static Refusal.Retry advice(IOException failure) {
    Throwable answer = failure instanceof Refusal ? failure : failure.getCause();
    return answer instanceof Refusal ? ((Refusal) answer).retry() : Refusal.Retry.UNTIL_TIMEOUT;
  }

  /** Never a {@link Refusal}, which callers take for a change that did not happen. */
  private static IOException unknown(IOException last) {
    String message = UNKNOWN + " Last error: " + last.getMessage();
    boolean denied = last instanceof Refusal && ((Refusal) last).is("UNAUTHENTICATED");
    IOException unknown = denied ? new AccessControlException(message) : new IOException(message);
    unknown.initCause(last);
    return unknown;
  }

  private Map<String, String> headers() throws IOException {
    Map<String, String> headers = new HashMap<>(caller);
    String proof = Settings.token(token);
    if (proof != null) {
      headers.put("Authorization", "Bearer " + proof);
    }
    return headers;
  }

  private static Map<String, Object> object(Response response) throws IOException {
    return Json.read(response.text());
  }

  private static String query(Map<String, String> parameters) throws UnsupportedEncodingException {
    StringBuilder query = new StringBuilder(ClientVersion.QUERY);
    for (Map.Entry<String, String> parameter : parameters.entrySet()) {
      query.append('&').append(parameter.getKey()).append('=');
      query.append(URLEncoder.encode(parameter.getValue(), "UTF-8"));
    }
    return query.toString();
  }

  private static void pause(boolean maybeDone) throws IOException {
    try {
      Thread.sleep(PAUSE_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      String message = maybeDone ? "Interrupted. " + UNKNOWN : "Interrupted";
      throw (IOException) new InterruptedIOException(message).initCause(e);
    }
  }
}
