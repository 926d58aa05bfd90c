package io.cadastre.server.api.call;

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
 * Caches the public keys of an OpenID Connect issuer. Callers are authenticated on the network
 * event loops, so a key lookup must never block. (The key sources of Nimbus fetch on the calling
 * thread.) A dedicated thread fetches the keys at the start, every few minutes, and soon after a
 * token has named an unknown key. While the issuer is unreachable, the cached keys stay valid for a
 * day. Thread-safe.
 *
 * <p>Unknown keys cause at most one fetch in 2 seconds, and a key that the issuer lacks is not
 * requested again for 30 seconds.
 */
final class IssuerKeys implements JWKSource<SecurityContext>, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(IssuerKeys.class);
  private static final String DISCOVERY = "/.well-known/openid-configuration";
  private static final int PATIENCE_MILLIS = 3_000;
  private static final int MAX_BYTES = 1 << 20;

  /**
   * Bounds the unknown key ids that callers can make this class store. Further ids are fetched
   * later.
   */
  private static final int MAX_MISSED = 100;

  /** The issuer has no key that matches a token, even after a fetch for that key. */
  static final class AbsentKeyException extends KeySourceException {
    private static final long serialVersionUID = 1;

    AbsentKeyException(String message) {
      super(message);
    }
  }

  /**
   * How often the keys are fetched.
   *
   * @param refresh the interval while no key is missing
   * @param pause the minimum time between two fetches
   * @param absence how long the absence of a key is cached
   * @param outage how long cached keys stay valid if they cannot be fetched again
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
   * The issuer's last response.
   *
   * @param absent the key ids that were missing before the fetch; consulted only for ids that
   *     `keys` lacks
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

  /** Why the last fetch failed; null if it succeeded, or the first fetch is still running. */
  private volatile String failure;

  /**
   * @param tls connects to the issuer; null for the JVM's default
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
   * Returns the matching keys from the cache; at least one.
   *
   * @throws AbsentKeyException if no key matches
   * @throws KeySourceException if a key may match after the next fetch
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
    // A fetch may have completed in between.
    fitting = selector.select(usable().keys());
    if (fitting.isEmpty()) {
      throw new AbsentKeyException(
          "it is signed with a key that the issuer does not publish: " + id);
    }
    return fitting;
  }

  /**
   * Returns normally if a recent fetch was made for this key, so that the cache is authoritative.
   *
   * @param id empty for a token that names no key
   * @throws KeySourceException if that fetch is still to come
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

  /** Fetches the keys. Returns the reason of a failure, or null. */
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

  /** The URL of the key set, from the issuer's discovery document. */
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

  /** The time since the keys were fetched, or since the start if they never were. */
  Duration age() {
    Known last = known;
    return last == null ? Duration.ofNanos(System.nanoTime() - startNanos) : last.age();
  }

  /** A warning for operators; empty while the issuer responds. */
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

  /** Stops fetching. */
  @Override
  public void close() {
    thread.interrupt();
  }
}
