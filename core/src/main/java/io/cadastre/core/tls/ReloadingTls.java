package io.cadastre.core.tls;

import io.cadastre.core.error.MetadataException;
import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Provides a certificate, a key and CAs from files that may change while the process runs. A new
 * connection uses contents that are at most a few seconds old. The three files are reloaded
 * together, and only if they are consistent; otherwise the previous contents stay in use, with a
 * warning. Files are compared by content, because some systems swap links and keep modification
 * times. Thread-safe.
 *
 * <p>A resumed TLS session skips all certificate checks, in both directions. So loading this class
 * turns session tickets off for the whole process. The property applies to the JDK's TLS and to
 * gRPC's bundled one, if it is set before either is first used.
 */
public final class ReloadingTls {
  private static final Logger LOG = LoggerFactory.getLogger(ReloadingTls.class);
  private static final long LOOK_NANOS = Duration.ofSeconds(5).toNanos();

  static {
    System.setProperty("jdk.tls.server.enableSessionTicketExtension", "false");
    System.setProperty("jdk.tls.client.enableSessionTicketExtension", "false");
    // TLS 1.2 also resumes without tickets. gRPC and Ratis each bundle a shaded Netty.
    for (String shaded : List.of("io.grpc.netty.shaded.", "org.apache.ratis.thirdparty.")) {
      System.setProperty(shaded + "io.netty.handler.ssl.openssl.sessionCacheServer", "false");
    }
  }

  private record Generation(int number, TlsMaterial material) {}

  private final TlsFiles files;
  private final boolean server;
  private final LongSupplier nanoTime;
  private volatile Generation current;
  private volatile Generation previous;
  private volatile long lookedNanos;
  private volatile int failures;
  private volatile String rejection;
  private volatile UnaryOperator<String> wording = UnaryOperator.identity();
  // Guarded by this.
  private TlsMaterial.Content content;
  private TlsMaterial.Content refused;

  /**
   * Reads the files.
   *
   * @throws MetadataException INVALID_ARGUMENT that names the file and what is wrong with it
   */
  public ReloadingTls(TlsFiles files) {
    this(files, System::nanoTime);
  }

  /**
   * As {@link #ReloadingTls(TlsFiles)}, for a master: its certificate must also be valid for a
   * server.
   */
  public static ReloadingTls ofServer(TlsFiles files) {
    return new ReloadingTls(files, true, System::nanoTime);
  }

  ReloadingTls(TlsFiles files, LongSupplier nanoTime) {
    this(files, false, nanoTime);
  }

  private ReloadingTls(TlsFiles files, boolean server, LongSupplier nanoTime) {
    this.files = files;
    this.server = server;
    this.nanoTime = nanoTime;
    this.content = TlsMaterial.Content.read(files);
    this.current = new Generation(0, TlsMaterial.of(files, content, server));
    this.previous = current;
    this.lookedNanos = nanoTime.getAsLong();
  }

  /** Rewrites the errors of later reloads, for files that other settings name. */
  public ReloadingTls rewording(UnaryOperator<String> errors) {
    wording = errors;
    return this;
  }

  private TlsMaterial material() {
    if (nanoTime.getAsLong() - lookedNanos >= LOOK_NANOS) {
      look();
    }
    return current.material();
  }

  private synchronized void look() {
    lookedNanos = nanoTime.getAsLong();
    TlsMaterial.Content now = null;
    try {
      now = TlsMaterial.Content.read(files);
      if (now.isSame(content)) {
        refused = null;
        rejection = null;
        return;
      }
      TlsMaterial material = TlsMaterial.of(files, now, server);
      previous = current;
      current = new Generation(current.number() + 1, material);
      content = now;
      refused = null;
      rejection = null;
      LOG.info("Reloaded the changed certificates, expires={}", material.expires());
    } catch (MetadataException e) {
      rejection = wording.apply(e.getMessage());
      // The files may be half written, so the next check tries again.
      if (refused == null || now == null || !now.isSame(refused)) {
        failures++;
        LOG.warn("Cannot use the changed certificates; keeping the previous ones: {}", rejection);
      }
      refused = now;
    }
  }

  /** Why the files' current contents are not in use; empty if they are. */
  public Optional<String> rejection() {
    material();
    return Optional.ofNullable(rejection);
  }

  /** How often changed files could not be loaded. */
  public int failures() {
    return failures;
  }

  /** When this process's certificate, or an intermediate one, expires; empty if it has none. */
  public Optional<Instant> expires() {
    return Optional.ofNullable(material().expires());
  }

  /** This process's certificate; empty if it has none. */
  public Optional<X509Certificate> certificate() {
    return material().chain().stream().findFirst();
  }

  /** The user that this process's certificate names; empty without a certificate or a name. */
  public Optional<String> user() {
    return certificate().map(own -> CertificateUser.of(own).user()).filter(name -> !name.isEmpty());
  }

  /** Presents this process's certificate to every peer, whichever CAs the peer lists. */
  public X509ExtendedKeyManager keyManager() {
    return new Keys();
  }

  /** Trusts the CAs, and verifies the host name of a server's certificate. */
  public X509ExtendedTrustManager trustManager() {
    return new Trust(certificate -> true, "");
  }

  /**
   * Like {@link #trustManager}, but accepts only some clients.
   *
   * @param who describes the accepted clients, for the log
   */
  public X509ExtendedTrustManager trustManager(Predicate<X509Certificate> clients, String who) {
    return new Trust(clients, who);
  }

  private final class Keys extends X509ExtendedKeyManager {
    /**
     * Tags an alias with its generation, as a handshake fetches the key and the chain separately.
     */
    private String named(Generation generation, String alias) {
      return alias == null ? null : generation.number() + "." + alias;
    }

    private X509ExtendedKeyManager of(String alias) {
      Generation last = previous;
      Generation now = current;
      boolean old = alias.startsWith(last.number() + ".");
      return (old ? last : now).material().keys();
    }

    private String inner(String alias) {
      return alias.substring(alias.indexOf('.') + 1);
    }

    private Generation now() {
      material();
      return current;
    }

    @Override
    public String chooseEngineClientAlias(String[] types, Principal[] issuers, SSLEngine engine) {
      Generation now = now();
      X509ExtendedKeyManager keys = now.material().keys();
      return keys == null ? null : named(now, keys.chooseEngineClientAlias(types, null, engine));
    }

    @Override
    public String chooseEngineServerAlias(String type, Principal[] issuers, SSLEngine engine) {
      Generation now = now();
      X509ExtendedKeyManager keys = now.material().keys();
      return keys == null ? null : named(now, keys.chooseEngineServerAlias(type, null, engine));
    }

    @Override
    public String chooseClientAlias(String[] types, Principal[] issuers, Socket socket) {
      return chooseEngineClientAlias(types, issuers, null);
    }

    @Override
    public String chooseServerAlias(String type, Principal[] issuers, Socket socket) {
      return chooseEngineServerAlias(type, issuers, null);
    }

    @Override
    public String[] getClientAliases(String type, Principal[] issuers) {
      String alias = chooseClientAlias(new String[] {type}, issuers, null);
      return alias == null ? null : new String[] {alias};
    }

    @Override
    public String[] getServerAliases(String type, Principal[] issuers) {
      String alias = chooseServerAlias(type, issuers, null);
      return alias == null ? null : new String[] {alias};
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
      return of(alias).getCertificateChain(inner(alias));
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
      return of(alias).getPrivateKey(inner(alias));
    }
  }

  private final class Trust extends X509ExtendedTrustManager {
    private final Predicate<X509Certificate> clients;
    private final String who;

    Trust(Predicate<X509Certificate> clients, String who) {
      this.clients = clients;
      this.who = who;
    }

    private interface Check {
      void run(X509ExtendedTrustManager trust) throws CertificateException;
    }

    /**
     * Logs the reason for a refusal, because the peer sees only an error such as "internal error".
     */
    private void check(X509Certificate[] chain, boolean client, Check check)
        throws CertificateException {
      try {
        check.run(material().trust());
        if (client && !clients.test(chain[0])) {
          throw new CertificateException("only " + who + " may connect here");
        }
      } catch (CertificateException e) {
        LOG.warn(
            "Refused a {}: {}, certificate={}",
            client ? "client" : "server",
            e.getMessage(),
            chain.length == 0 ? "none" : chain[0].getSubjectX500Principal());
        throw e;
      }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
        throws CertificateException {
      check(chain, true, trust -> trust.checkClientTrusted(chain, type, engine));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
        throws CertificateException {
      check(chain, false, trust -> trust.checkServerTrusted(chain, type, engine));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
        throws CertificateException {
      check(chain, true, trust -> trust.checkClientTrusted(chain, type, socket));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
        throws CertificateException {
      check(chain, false, trust -> trust.checkServerTrusted(chain, type, socket));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      check(chain, true, trust -> trust.checkClientTrusted(chain, type));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      check(chain, false, trust -> trust.checkServerTrusted(chain, type));
    }

    /** None: during a CA rotation, a list would keep clients from presenting their certificate. */
    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }
}
