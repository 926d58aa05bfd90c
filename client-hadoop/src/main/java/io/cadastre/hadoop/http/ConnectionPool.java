package io.cadastre.hadoop.http;

import io.cadastre.hadoop.config.Address;
import java.io.IOException;
import java.net.ProtocolException;
import java.net.SocketTimeoutException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SSLSocketFactory;
import org.apache.hc.core5.http.ClassicHttpResponse;

/**
 * Sends requests to one master over direct connections, and keeps the idle ones. Thread-safe.
 *
 * <p>HttpURLConnection cannot do this job: it keeps 5 idle connections for 5 seconds, and only
 * JVM-wide properties change that. All file systems of a JVM share a pool, because {@code
 * FileContext} creates a file system for each use and never closes it. That is safe, because each
 * request carries its own credentials.
 */
final class ConnectionPool {
  private static final int MAX_IDLE_CONNECTIONS = 256;
  private static final long MAX_IDLE_NANOS = TimeUnit.SECONDS.toNanos(60);

  /** What some proxies send before they close an idle connection. */
  private static final int REQUEST_TIMEOUT = 408;

  private static final Map<List<Object>, ConnectionPool> ALL = new ConcurrentHashMap<>();
  private static final ScheduledThreadPoolExecutor SWEEPER = sweeper();

  private final Address master;
  private final SSLSocketFactory tls;

  // Guarded by this. The most recently used connection is first, so that surplus ones expire.
  private final Deque<Connection> idle = new ArrayDeque<>();
  private boolean sweepScheduled;

  private ConnectionPool(Address master, SSLSocketFactory tls) {
    this.master = master;
    this.tls = tls;
  }

  /**
   * The JVM's pool for a master.
   *
   * @param tls null for plain HTTP
   */
  static ConnectionPool of(Address master, SSLSocketFactory tls) {
    return ALL.computeIfAbsent(
        Arrays.asList(master.url(), tls), key -> new ConnectionPool(master, tls));
  }

  /** Its thread ends while no connection is idle. */
  private static ScheduledThreadPoolExecutor sweeper() {
    ScheduledThreadPoolExecutor sweeper =
        new ScheduledThreadPoolExecutor(1, new DaemonThreads("cadastre-idle-connections"));
    sweeper.setKeepAliveTime(MAX_IDLE_NANOS, TimeUnit.NANOSECONDS);
    sweeper.allowCoreThreadTimeOut(true);
    return sweeper;
  }

  /**
   * Implements {@link Endpoint#send}. If the master has closed an idle connection, sends the
   * request again on a new one; a change has an operation id for that.
   */
  Response send(Request request, int timeoutMillis, int silenceMillis, BooleanSupplier works)
      throws IOException {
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
    Connection fresh = new Connection(master, tls, timeoutMillis);
    return exchange(fresh, request, timeoutMillis, silenceMillis, works);
  }

  private Response exchange(
      Connection connection,
      Request request,
      int timeoutMillis,
      int silenceMillis,
      BooleanSupplier works)
      throws IOException {
    request.markWritten();
    ClassicHttpResponse response =
        connection.exchange(request.messageFor(master), timeoutMillis, silenceMillis, works);
    return new SocketResponse(response, connection, this::keep);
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
