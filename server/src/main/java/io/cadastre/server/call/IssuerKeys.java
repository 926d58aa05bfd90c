package io.cadastre.server.call;

import com.nimbusds.jose.KeySourceException;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSelector;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.source.JWKSource;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jose.util.DefaultResourceRetriever;
import com.nimbusds.jose.util.JSONObjectUtils;
import io.cadastre.core.api.AddressTrouble;
import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.thread.Threads;
import java.io.IOException;
import java.net.URI;
import java.net.UnknownHostException;
import java.text.ParseException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLSocketFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The public keys of an OpenID Connect issuer, in memory. Callers are checked on the threads that
 * read all connections, so nobody who looks for a key waits: only a thread of this class asks the
 * issuer, first at the start, then every few minutes, and soon after a token has named a key that
 * is not known. (The sources of keys that Nimbus has ask on the thread of whoever looks for one.)
 * While the issuer does not answer, the last keys go on counting for a day. Thread-safe.
 */
final class IssuerKeys implements JWKSource<SecurityContext>, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(IssuerKeys.class);
  private static final String DISCOVERY = "/.well-known/openid-configuration";
  private static final int PATIENCE_MILLIS = 3_000;
  private static final int MAX_BYTES = 1 << 20;

  /** Bounds what callers can make this remember. Those beyond it are looked for later. */
  private static final int MAX_MISSED = 100;

  /** The issuer has no key that fits a token, and was asked because of that. */
  static final class AbsentKeyException extends KeySourceException {
    private static final long serialVersionUID = 1;

    AbsentKeyException(String message) {
      super(message);
    }
  }

  /**
   * How often the issuer is asked.
   *
   * @param refresh while nobody misses a key
   * @param pause at least, between two questions
   * @param absence for how long it is believed that the issuer does not have a key
   * @param outage for how long keys count that cannot be fetched anew
   */
  record Pace(Duration refresh, Duration pause, Duration absence, Duration outage) {
    static final Pace USUAL =
        new Pace(
            Duration.ofMinutes(5),
            Duration.ofSeconds(2),
            Duration.ofSeconds(30),
            Duration.ofHours(24));
  }

  /**
   * What the issuer said last.
   *
   * @param absent ids of keys that were missed before it was asked; looked at only for those that
   *     it does not have
   */
  private record Known(JWKSet keys, Set<String> absent, long nanos) {
    Duration age() {
      return Duration.ofNanos(System.nanoTime() - nanos);
    }
  }

  private final String issuer;
  private final boolean hasOwnAuthorities;
  private final Pace pace;
  private final DefaultResourceRetriever web;
  private final Set<String> missed = ConcurrentHashMap.newKeySet();
  private final Semaphore asked = new Semaphore(0);
  private final long startNanos = System.nanoTime();
  private final Thread thread;
  private volatile Known known;

  /** Why the keys could not be fetched the last time; null if they were, or that is not over. */
  private volatile String failure;

  /**
   * @param tls connects to the issuer; null: as Java does by itself
   */
  IssuerKeys(String issuer, Pace pace, SSLSocketFactory tls, String threadName) {
    this.issuer = issuer;
    this.hasOwnAuthorities = tls != null;
    this.web = new DefaultResourceRetriever(PATIENCE_MILLIS, PATIENCE_MILLIS, MAX_BYTES, true, tls);
    this.pace = pace;
    this.thread = Threads.daemon(threadName, this::run);
    thread.start();
  }

  /**
   * The keys that fit, from memory; at least one.
   *
   * @throws AbsentKeyException if there is none
   * @throws KeySourceException if there may be some once the issuer has answered
   */
  @Override
  public List<JWK> get(JWKSelector selector, SecurityContext context) throws KeySourceException {
    List<JWK> fitting = selector.select(usable().keys());
    if (!fitting.isEmpty()) {
      return fitting;
    }
    Set<String> ids = selector.getMatcher().getKeyIDs();
    String id = ids == null ? "" : String.join(" ", ids);
    checkAbsent(id);
    // The answer may have come in between.
    fitting = selector.select(usable().keys());
    if (fitting.isEmpty()) {
      throw new AbsentKeyException(
          "it is signed with a key that the issuer does not publish: " + id);
    }
    return fitting;
  }

  /**
   * Returns if the issuer was asked because of this key: what is known now is all that there is.
   *
   * @param id empty for a token that names none
   * @throws KeySourceException if it has yet to be asked
   */
  void checkAbsent(String id) throws KeySourceException {
    Known last = usable();
    if (last.absent().contains(id) && last.age().compareTo(pace.absence()) < 0) {
      return;
    }
    if (missed.size() < MAX_MISSED && missed.add(id)) {
      asked.release();
    }
    String why = failure;
    throw new KeySourceException(
        "the token's key is not among them, and "
            + (why == null
                ? "they are being fetched again"
                : "they cannot be fetched again: " + why));
  }

  private Known usable() throws KeySourceException {
    Known last = known;
    if (last == null || last.age().compareTo(pace.outage()) > 0) {
      String why = failure;
      String silent =
          last == null
              ? "the issuer has not responded yet"
              : "the issuer's last response is too old";
      throw new KeySourceException(why == null ? silent : why);
    }
    return last;
  }

  private void run() {
    try {
      while (true) {
        asked.drainPermits();
        Set<String> before = Set.copyOf(missed);
        String why = ask(before);
        if (why == null && failure != null) {
          LOG.info("Fetched the keys of the issuer {}", issuer);
        } else if (why != null && !why.equals(failure)) {
          LOG.warn("Cannot fetch the keys of the issuer {}: {}", issuer, why);
        }
        failure = why;
        Thread.sleep(pace.pause().toMillis());
        if (why == null) {
          asked.tryAcquire(pace.refresh().toMillis(), TimeUnit.MILLISECONDS);
        }
      }
    } catch (InterruptedException e) {
      // Closed.
    }
  }

  /** Why the keys could not be fetched; null if they were. */
  private String ask(Set<String> before) {
    try {
      JWKSet keys = JWKSet.parse(text(place()));
      if (keys.isEmpty()) {
        return "its key set is empty";
      }
      known = new Known(keys, before, System.nanoTime());
      missed.removeAll(before);
      return null;
    } catch (UnknownHostException e) {
      return "no such host: " + e.getMessage();
    } catch (IOException | ParseException | RuntimeException e) {
      return e.getMessage() == null ? e.toString() : e.getMessage();
    }
  }

  /** Where the issuer says that its keys are. */
  private String place() throws IOException, ParseException {
    String page = issuer.replaceFirst("/$", "") + DISCOVERY;
    Map<String, Object> said = JSONObjectUtils.parse(text(page));
    String name = JSONObjectUtils.getString(said, "issuer");
    if (!issuer.equals(name)) {
      throw new IOException(page + " belongs to the issuer '" + name + "'");
    }
    String place = JSONObjectUtils.getString(said, "jwks_uri");
    if (place == null || (issuer.startsWith("https:") && !place.startsWith("https:"))) {
      throw new IOException(page + ": jwks_uri is " + place + "; expected https://...");
    }
    return place;
  }

  private String text(String page) throws IOException {
    try {
      return web.retrieveResource(URI.create(page).toURL()).getContent();
    } catch (UnknownHostException e) {
      throw e;
    } catch (SSLHandshakeException e) {
      throw new IOException(page + ": " + handshakeAdvice(e) + ": " + e.getMessage(), e);
    } catch (IOException e) {
      throw new IOException(page + ": " + e.getMessage(), e);
    }
  }

  private String handshakeAdvice(SSLHandshakeException failure) {
    return switch (AddressTrouble.ofCertificate(failure)) {
      case EXPIRED -> "its certificate has expired";
      case NOT_YET_VALID -> "its certificate is not valid yet; check the clocks";
      default ->
          "its certificate is not trusted; "
              + (hasOwnAuthorities
                  ? "correct " + ConfigKeys.OIDC_CA + ", or unset it if the issuer has a public CA"
                  : "set " + ConfigKeys.OIDC_CA + " to its CA");
    };
  }

  /** Since the keys were fetched; if they never were, since the start. */
  Duration age() {
    Known last = known;
    return last == null ? Duration.ofNanos(System.nanoTime() - startNanos) : last.age();
  }

  /** What an operator should know; empty while the issuer answers. */
  Optional<String> warning() {
    String why = failure;
    if (why == null) {
      return Optional.empty();
    }
    Known last = known;
    Duration left = last == null ? Duration.ZERO : pace.outage().minus(last.age());
    return Optional.of(
        "The keys of the issuer "
            + issuer
            + " cannot be fetched ("
            + why
            + "); "
            + (left.isNegative() || left.isZero()
                ? "all of its tokens are refused"
                : "the cached keys stay valid until "
                    + Instant.now().plus(left).truncatedTo(ChronoUnit.SECONDS)));
  }

  /** Stops asking. */
  @Override
  public void close() {
    thread.interrupt();
  }
}
