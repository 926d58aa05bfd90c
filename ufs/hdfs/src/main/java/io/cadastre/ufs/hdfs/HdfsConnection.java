package io.cadastre.ufs.hdfs;

import io.cadastre.ufs.spi.DaemonThreads;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import io.cadastre.ufs.spi.UfsLocation;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.security.PrivilegedExceptionAction;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.CommonConfigurationKeys;
import org.apache.hadoop.hdfs.DFSClient;
import org.apache.hadoop.hdfs.protocol.ClientProtocol;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A mount's own client. It is created at the first request, so that a master starts while the name
 * node or the KDC is down. No client is shared with another mount. Thread-safe; {@link #close}
 * never waits for a login that hangs.
 */
final class HdfsConnection implements AutoCloseable {
  private static final String AUTHORIZER = "dfs.namenode.inode.attributes.provider.class";

  private static final Logger LOG = LoggerFactory.getLogger(HdfsConnection.class);

  /** Makes Hadoop's client: `DFSClient::new`. */
  @FunctionalInterface
  interface Clients {
    DFSClient open(URI nameService, Configuration configuration) throws IOException;
  }

  /** A request that changes the store. */
  @FunctionalInterface
  interface Change<T> {
    T send(ClientProtocol nameNode) throws IOException;
  }

  private final UfsLocation location;
  private final HdfsSettings settings;
  private final Clients clients;
  private final ProxyClients proxies = new ProxyClients(this::openProxy);
  private final ReentrantLock opening = new ReentrantLock();
  private volatile HdfsLogin login;
  private volatile DFSClient client;
  private volatile boolean closed;

  /** The login that the KDC has not answered yet, or null. Guarded by {@link #opening}. */
  private FutureTask<HdfsLogin> pendingLogin;

  private long loginDeadlineNanos;

  HdfsConnection(UfsLocation location, HdfsSettings settings, Clients clients) {
    this.location = location;
    this.settings = settings;
    this.clients = clients;
  }

  Configuration configuration() {
    return settings.configuration();
  }

  /**
   * What sends requests. Each of its calls is one request, repeated by Hadoop's client at another
   * name node where there are two; the name node remembers what it has answered.
   *
   * @throws UfsException UNAVAILABLE if it cannot be made or is closed: nothing was sent
   */
  ClientProtocol nameNode() {
    return dataClient().getNamenode();
  }

  /**
   * What reads and writes bytes, for which it asks data nodes too.
   *
   * @throws UfsException as {@link #nameNode}
   */
  DFSClient dataClient() {
    DFSClient asked = client();
    login.renewTicket();
    return asked;
  }

  boolean impersonatesCallers() {
    return settings.impersonatesCallers().orElse(false);
  }

  /** Whether the mount says as whom it changes HDFS. */
  boolean hasChosenWriter() {
    return settings.impersonatesCallers().isPresent();
  }

  /** The class of a plug-in such as Ranger's, if the mount's configuration names one. */
  Optional<String> authorizer() {
    return Optional.of(settings.configuration().getTrimmed(AUTHORIZER, ""))
        .filter(name -> !name.isEmpty());
  }

  /** Whether requests for this user need no impersonation. Logs in if necessary. */
  boolean isOwnUser(String user) {
    client();
    return login.isUser(user);
  }

  /**
   * Sends a change as this user, or as the mount's own user if there is none.
   *
   * @throws UfsException if nothing was sent
   */
  <T> T send(Optional<String> user, Change<T> request) throws IOException {
    ClientProtocol own = nameNode();
    return user.isEmpty() || login.isUser(user.get())
        ? request.send(own)
        : proxies.send(user.get(), request);
  }

  /** Says what to set if the name node does not let the mount impersonate this user. */
  UfsException notImpersonated(String user, Exception failure) {
    String prefix = "hadoop.proxyuser." + login.impersonator();
    return UfsException.deniedToUser(
        "Cannot change "
            + location.uri()
            + " as "
            + user
            + ": "
            + HdfsErrors.reasonOf(failure)
            + "; in the NameNode's core-site.xml, add the masters to "
            + prefix
            + ".hosts and the user to "
            + prefix
            + ".users or "
            + prefix
            + ".groups, then run `hdfs dfsadmin -refreshSuperUserGroupsConfiguration`",
        failure);
  }

  /** Connects with a read, so that a failure to connect cannot leave a change's outcome unknown. */
  private DFSClient openProxy(String user) {
    HdfsLogin proxy;
    try {
      proxy = login.impersonating(user);
    } catch (IllegalArgumentException e) {
      throw UfsException.deniedToUser(
          "Cannot change " + location.uri() + " as " + user + ": it is not a valid HDFS user name",
          e);
    }
    DFSClient opened = make(() -> proxy);
    try {
      opened.getNamenode().getServerDefaults();
      return opened;
    } catch (IOException e) {
      close(opened);
      throw HdfsErrors.isUnauthorized(e) ? notImpersonated(user, e) : unavailable(e);
    }
  }

  /** Names the client to the name node, for files that it creates. */
  String clientName() {
    return client().getClientName();
  }

  private DFSClient client() {
    DFSClient known = client;
    if (known == null || closed) {
      known = open();
    }
    return known;
  }

  private DFSClient open() {
    opening.lock();
    try {
      if (closed) {
        throw closedNow();
      }
      if (client == null) {
        client = make(this::logIn);
      }
      DFSClient made = client;
      if (closed) {
        close(made);
        throw closedNow();
      }
      return made;
    } finally {
      opening.unlock();
    }
  }

  private interface Identity {
    HdfsLogin get() throws IOException, InterruptedException;
  }

  private HdfsLogin logIn() throws IOException, InterruptedException {
    login = settings.usesKerberos() ? awaitLogin() : HdfsLogin.login(settings);
    return login;
  }

  private DFSClient make(Identity identity) {
    try {
      URI nameService = new URI(location.scheme(), location.authority(), null, null, null);
      PrivilegedExceptionAction<DFSClient> creation =
          () -> clients.open(nameService, settings.forNameService(nameService.getHost()));
      return identity.get().doAs(creation);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw unavailable(e);
    } catch (IOException | URISyntaxException | RuntimeException e) {
      // A host that is not known is an IllegalArgumentException there.
      throw unavailable(e);
    }
  }

  /**
   * The JDK waits 90 s for a silent KDC, so the caller's deadline would hide the cause. Requests
   * therefore wait for a login only as long as for two connection attempts. The login continues,
   * because the next KDC of the realm may answer.
   */
  private HdfsLogin awaitLogin() throws IOException, InterruptedException {
    if (pendingLogin == null) {
      long timeoutMillis =
          configuration()
              .getLong(
                  CommonConfigurationKeys.IPC_CLIENT_CONNECT_TIMEOUT_KEY,
                  CommonConfigurationKeys.IPC_CLIENT_CONNECT_TIMEOUT_DEFAULT);
      loginDeadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(2 * timeoutMillis);
      pendingLogin = new FutureTask<>(() -> HdfsLogin.login(settings));
      DaemonThreads.named("hdfs-login").newThread(pendingLogin).start();
    }
    try {
      HdfsLogin done =
          pendingLogin.get(loginDeadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
      pendingLogin = null;
      return done;
    } catch (TimeoutException e) {
      throw KeytabLogin.unanswered(settings.principal().orElseThrow());
    } catch (ExecutionException e) {
      pendingLogin = null;
      throw e.getCause() instanceof IOException cause
          ? cause
          : new IOException(e.getCause().toString(), e);
    }
  }

  private UfsException unavailable(Exception failure) {
    return new UfsException(
        Kind.UNAVAILABLE,
        "Cannot connect to " + location.uri() + ": " + HdfsErrors.reasonOf(failure),
        failure);
  }

  private UfsException closedNow() {
    return new UfsException(Kind.UNAVAILABLE, "The store " + location.uri() + " is closed");
  }

  @Override
  public void close() {
    closed = true;
    proxies.close();
    if (opening.tryLock()) {
      try {
        if (client != null) {
          close(client);
        }
      } finally {
        opening.unlock();
      }
    }
  }

  static void close(DFSClient client) {
    try {
      client.close();
    } catch (IOException e) {
      LOG.debug("Cannot close a NameNode client cleanly", e);
    }
  }
}
