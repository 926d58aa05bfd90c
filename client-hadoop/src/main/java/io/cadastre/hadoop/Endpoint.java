package io.cadastre.hadoop;

import java.io.IOException;
import java.net.ProtocolException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;

/**
 * The HTTP port of one master, and the idle connections to it. Thread-safe.
 *
 * <p>HttpURLConnection cannot do this job: it keeps 5 idle connections for 5 seconds, and only
 * JVM-wide properties change that. All file systems of a JVM share an endpoint, because {@code
 * FileContext} creates a file system for each use and never closes it. That is safe, because each
 * request carries its own credentials.
 */
final class Endpoint {
  private static final int MAX_IDLE_CONNECTIONS = 256;
  private static final long MAX_IDLE_NANOS = TimeUnit.SECONDS.toNanos(60);

  /** What some proxies send before they close an idle connection. */
  private static final int REQUEST_TIMEOUT = 408;

  private static final Map<List<Object>, Endpoint> ALL = new ConcurrentHashMap<>();
  private static final ScheduledThreadPoolExecutor SWEEPER = sweeper();

  private final URI url;
  private final SSLSocketFactory tls;

  // Guarded by this. The most recently used connection is first, so that surplus ones expire.
  private final Deque<Connection> idle = new ArrayDeque<>();
  private boolean sweepScheduled;

  private Endpoint(String url, SSLSocketFactory tls) {
    this.url = URI.create(url);
    this.tls = tls;
  }

  /**
   * The JVM's endpoint for {@code http://host:port} or {@code https://host:port}.
   *
   * @param trust for HTTPS; null for the JVM's default
   */
  static Endpoint of(String url, SSLSocketFactory trust) {
    SSLSocketFactory tls =
        !url.startsWith("https:")
            ? null
            : trust == null ? HttpsURLConnection.getDefaultSSLSocketFactory() : trust;
    return ALL.computeIfAbsent(Arrays.asList(url, tls), key -> new Endpoint(url, tls));
  }

  /** Its thread ends while no connection is idle. */
  private static ScheduledThreadPoolExecutor sweeper() {
    ScheduledThreadPoolExecutor sweeper =
        new ScheduledThreadPoolExecutor(
            1,
            task -> {
              Thread thread = new Thread(task, "cadastre-idle-connections");
              thread.setDaemon(true);
              return thread;
            });
    sweeper.setKeepAliveTime(MAX_IDLE_NANOS, TimeUnit.NANOSECONDS);
    sweeper.allowCoreThreadTimeOut(true);
    return sweeper;
  }

  /** Sends a request, and returns when the response's headers have arrived. */
  Response send(Request request, int timeoutMillis) throws IOException {
    return send(request, timeoutMillis, timeoutMillis, () -> true);
  }

  /**
   * As above, but stops waiting for a master that no longer works. If the master has closed an idle
   * connection, sends the request again on a new one; a change has an operation id for that.
   *
   * @param works asked after each {@code silenceMillis} without a response
   */
  Response send(Request request, int timeoutMillis, int silenceMillis, BooleanSupplier works)
      throws IOException {
    try {
      Connection kept = takeIdle();
      if (kept != null) {
        try {
          Response response = exchange(kept, request, timeoutMillis, silenceMillis, works);
          if (response.status() != REQUEST_TIMEOUT) {
            return response;
          }
          response.close();
        } catch (SocketTimeoutException | ProtocolException e) {
          throw e;
        } catch (IOException e) {
          // The others have been idle for longer still.
          closeIdle(0);
        }
      }
      Connection fresh = Connection.open(url, tls, timeoutMillis);
      return exchange(fresh, request, timeoutMillis, silenceMillis, works);
    } catch (IOException e) {
      throw new IOException(
          "No master answers at "
              + url.getAuthority()
              + " ("
              + Settings.MASTERS
              + " names their HTTP ports): "
              + e,
          e);
    }
  }

  private Response exchange(
      Connection connection,
      Request request,
      int timeoutMillis,
      int silenceMillis,
      BooleanSupplier works)
      throws IOException {
    try {
      connection.write(request.encodeFor(connection, url.getAuthority()));
      long start = System.nanoTime();
      int first = connection.peek(Math.min(silenceMillis, timeoutMillis));
      while (first < 0) {
        long left = timeoutMillis - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
        if (left <= 0) {
          throw new SocketTimeoutException("no response within " + timeoutMillis + " ms");
        }
        boolean wait = works.getAsBoolean();
        // The response may have arrived during the check.
        first = connection.peek(wait ? (int) Math.min(silenceMillis, left) : 1);
        if (first < 0 && !wait) {
          throw new SocketTimeoutException("no response, and the master fails a health check");
        }
      }
      if (first != 'H') {
        throw Response.notHttp();
      }
      connection.setTimeout(timeoutMillis);
      return new Response(connection, this::keep);
    } catch (IOException | RuntimeException e) {
      connection.close();
      throw e;
    }
  }

  private synchronized Connection takeIdle() {
    return idle.pollFirst();
  }

  private synchronized void keep(Connection connection) {
    connection.idleSinceNanos = System.nanoTime();
    idle.addFirst(connection);
    if (idle.size() > MAX_IDLE_CONNECTIONS) {
      idle.removeLast().close();
    }
    scheduleSweep();
  }

  private synchronized void scheduleSweep() {
    if (!sweepScheduled && !idle.isEmpty()) {
      sweepScheduled = true;
      long delay = idle.getLast().idleSinceNanos + MAX_IDLE_NANOS - System.nanoTime();
      Object unused = SWEEPER.schedule(this::sweep, delay, TimeUnit.NANOSECONDS);
    }
  }

  private synchronized void sweep() {
    sweepScheduled = false;
    closeIdle(MAX_IDLE_NANOS);
    scheduleSweep();
  }

  /** Closes the connections that have been idle for at least this long. */
  private synchronized void closeIdle(long nanos) {
    while (!idle.isEmpty() && System.nanoTime() - idle.getLast().idleSinceNanos >= nanos) {
      idle.removeLast().close();
    }
  }
}
