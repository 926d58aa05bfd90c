package io.cadastre.client;

import io.cadastre.core.api.FrameLimits;
import io.cadastre.core.api.proto.ReadLevel;
import io.cadastre.core.config.ReadFrom;
import io.cadastre.core.config.SecretReference;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.net.HostLookups;
import io.cadastre.core.time.TimeSource;
import io.cadastre.core.tls.ReloadingTls;
import io.cadastre.core.tls.TlsFiles;
import io.cadastre.core.user.ProcessUser;
import io.cadastre.core.version.Build;
import io.cadastre.core.version.Releases;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Builds a {@link MetadataClient}. Every setting except the masters has a default. */
public final class MetadataClientBuilder {
  static final Duration DEFAULT_PROBE_PAUSE = Duration.ofMillis(30);

  private List<String> masters = List.of();
  private String user;
  private Supplier<List<String>> groups = List::of;
  private String clusterId = "";
  private String oldestRelease = Build.VERSION;
  // After a failover, an interrupted change can lock its path for over 30 s.
  private Duration callTimeout = Duration.ofSeconds(60);
  private TimeSource time = TimeSource.system();
  private Duration probeTimeout = Duration.ofSeconds(1);
  private Duration probePause = DEFAULT_PROBE_PAUSE;
  private Duration silentAfter = Duration.ofMillis(700);
  private RetrySettings retry = RetrySettings.DEFAULT;
  private int maxOutstanding = 16_384;
  private int maxFrameCalls = 512;
  private int maxFrameBytes = 256 << 10;
  private int listPrefetchPages = 4;
  private Executor callbackExecutor;
  private ReadOptions syncOfChanges = ReadOptions.DEFAULT;
  private ReadOptions reads;
  private ReadFrom readFrom = ReadFrom.AUTO;
  private SessionToken session = SessionToken.NONE;
  private Optional<TlsFiles> tls = Optional.empty();
  private Optional<Supplier<String>> token = Optional.empty();

  MetadataClientBuilder() {}

  /** Sets the masters' client addresses, as host:port. Unreachable masters are skipped. */
  public MetadataClientBuilder masters(List<String> newMasters) {
    masters = List.copyOf(newMasters);
    return this;
  }

  /** Sets the masters' client addresses from the form {@code host:port,host:port,...}. */
  public MetadataClientBuilder masters(String commaSeparated) {
    return masters(
        List.of(commaSeparated.split(",", -1)).stream()
            .map(String::trim)
            .filter(master -> !master.isEmpty())
            .toList());
  }

  /**
   * Sets the calling user. The default is the user of the token or the certificate, or else the
   * user of this process.
   */
  public MetadataClientBuilder user(String newUser) {
    user = newUser;
    return this;
  }

  /** Sets the source of the user's groups, which {@link #build} calls once. The default is none. */
  public MetadataClientBuilder groups(Supplier<List<String>> newGroups) {
    groups = newGroups;
    return this;
  }

  /**
   * Sets the expected cluster id. A call to any other cluster fails with EPOCH_CHANGED. By default,
   * any cluster is accepted.
   */
  public MetadataClientBuilder clusterId(String newClusterId) {
    clusterId = newClusterId;
    return this;
  }

  /**
   * Accepts masters from this release on, for a tool that runs during an upgrade. Such a master
   * ignores the options that it does not know. By default, calls fail with UNSUPPORTED if the
   * leader is older than this client.
   *
   * @param version such as {@code 1.2.3}
   */
  public MetadataClientBuilder oldestRelease(String version) {
    Checks.require(
        Releases.isVersion(version), "oldestRelease", "a version such as 1.2.3 expected");
    oldestRelease = version;
    return this;
  }

  /** Sets the total time that a call may take, including retries. The default is 60 seconds. */
  public MetadataClientBuilder callTimeout(Duration timeout) {
    callTimeout = timeout;
    return this;
  }

  /**
   * Sets how long a master may take to report the leader before the client reconnects to it. For a
   * master that stays silent, the timeout grows to at most four times this. The default is 1
   * second.
   */
  public MetadataClientBuilder probeTimeout(Duration timeout) {
    probeTimeout = timeout;
    return this;
  }

  /**
   * Sets the pause between two probes of a master while there is no leader. The default is 30 ms.
   */
  public MetadataClientBuilder probePause(Duration pause) {
    probePause = pause;
    return this;
  }

  /**
   * Sets how long the leader may be silent, with calls pending, before the client checks whether it
   * still leads. The default is 700 ms.
   */
  public MetadataClientBuilder silentAfter(Duration silence) {
    silentAfter = silence;
    return this;
  }

  public MetadataClientBuilder retry(RetrySettings newRetry) {
    retry = newRetry;
    return this;
  }

  /** Turns retries on or off. Without them, each call makes one attempt, as test harnesses need. */
  public MetadataClientBuilder retries(boolean enabled) {
    retry = retry.withEnabled(enabled);
    return this;
  }

  /**
   * Sets the limit on queued and pending calls, beyond which a new call fails with BUSY. The
   * default is 16,384.
   */
  public MetadataClientBuilder maxOutstanding(int calls) {
    maxOutstanding = calls;
    return this;
  }

  /**
   * Sets the maximum number of calls in one frame, up to {@value FrameLimits#MAX_CALLS}. The
   * default is 512.
   */
  public MetadataClientBuilder maxFrameCalls(int calls) {
    maxFrameCalls = calls;
    return this;
  }

  /** Sets the maximum size of a frame. A larger call is sent alone. The default is 256 KiB. */
  public MetadataClientBuilder maxFrameBytes(int bytes) {
    maxFrameBytes = bytes;
    return this;
  }

  /** Sets how many unread pages of a listing this process may buffer. The default is 4. */
  public MetadataClientBuilder listPrefetchPages(int pages) {
    listPrefetchPages = pages;
    return this;
  }

  /**
   * Sets the executor on which futures complete. The default is the client's I/O thread, where
   * callbacks must not block.
   */
  public MetadataClientBuilder callbackExecutor(Executor executor) {
    callbackExecutor = executor;
    return this;
  }

  /** Applies {@link MetadataClient#withSyncOfChanges} to all mutations of this client. */
  public MetadataClientBuilder syncOfChanges(ReadOptions options) {
    syncOfChanges = options;
    return this;
  }

  /** Applies {@link MetadataClient#withReadOptions} to all reads of this client. */
  public MetadataClientBuilder readOptions(ReadOptions options) {
    reads = options;
    return this;
  }

  /**
   * Applies {@link MetadataClient#withReadFrom} to all reads of this client. The default is AUTO.
   */
  public MetadataClientBuilder readFrom(ReadFrom newReadFrom) {
    readFrom = newReadFrom;
    return this;
  }

  /**
   * Continues another client's session. Reads at level SESSION see at least what that client had
   * seen, and this level becomes the default for reads without {@linkplain #readOptions options}.
   * They fail with EPOCH_CHANGED if the token belongs to another cluster, or to an earlier epoch of
   * this one.
   *
   * @param token the result of the other client's {@link MetadataClient#session}
   * @throws MetadataException INVALID_ARGUMENT if the token is damaged
   */
  public MetadataClientBuilder session(String token) {
    session = SessionToken.parse(token);
    return this;
  }

  /**
   * Connects with TLS. By default nothing is encrypted, which masters allow only on loopback.
   *
   * @param files the trusted CAs, and optionally a client certificate; they are reloaded when they
   *     change
   */
  public MetadataClientBuilder tls(TlsFiles files) {
    tls = Optional.of(files);
    return this;
  }

  /**
   * Authenticates with an access token, as created by {@code cadastre security token create}.
   * Except on this machine, the token is sent only over TLS.
   *
   * @param reference the token's location, {@code file:PATH} or {@code env:NAME}, and never the
   *     token itself. It is read again for each connection and stream, so the file may change
   * @throws MetadataException INVALID_ARGUMENT if the reference has neither form
   */
  public MetadataClientBuilder token(String reference) {
    try {
      return token(SecretReference.of(reference));
    } catch (IllegalArgumentException e) {
      throw MetadataException.invalid("token", e.getMessage());
    }
  }

  /** Authenticates with an access token, like {@link #token(String)}. */
  public MetadataClientBuilder token(SecretReference reference) {
    token =
        Optional.of(() -> {
          try {
            String text = reference.read().strip();
            // gRPC would log such a header, and send the call without it.
            if (!text.chars().allMatch(c -> c > ' ' && c <= '~')) {
              throw new IOException("expected a token and nothing else");
            }
            return text;
          } catch (IOException e) {
            throw new MetadataException(
                ErrorCode.UNAUTHENTICATED,
                "There is no token at " + reference + ": " + e.getMessage());
          }
        });
    return this;
  }

  private String caller(Optional<ReloadingTls> encrypted) {
    return Optional.ofNullable(user)
        .or(() -> token.map(unread -> ""))
        .or(() -> encrypted.flatMap(ReloadingTls::user))
        .orElseGet(ProcessUser::name);
  }

  private ReadOptions reads() {
    if (reads != null) {
      return reads;
    }
    return session == SessionToken.NONE
        ? ReadOptions.DEFAULT
        : ReadOptions.DEFAULT.withReadLevel(ReadLevel.SESSION);
  }

  /** For tests; see {@link ClientSettings#time}. */
  MetadataClientBuilder time(TimeSource newTime) {
    time = newTime;
    return this;
  }

  /**
   * Builds the client, which connects on first use.
   *
   * @throws MetadataException INVALID_ARGUMENT, naming an invalid setting; EPOCH_CHANGED if the
   *     session belongs to a cluster other than {@link #clusterId}
   */
  public MetadataClient build() {
    HostLookups.keepFresh();
    Optional<ReloadingTls> encrypted = tls.map(ReloadingTls::new);
    return MetadataClient.open(
        new ClientSettings(
            masters,
            new CallerIdentity(caller(encrypted), groups.get()),
            session.clusterFor(clusterId),
            oldestRelease,
            callTimeout,
            probeTimeout,
            probePause,
            silentAfter,
            retry,
            maxOutstanding,
            maxFrameCalls,
            maxFrameBytes,
            listPrefetchPages,
            callbackExecutor,
            encrypted,
            token.map(TokenCredentials::new),
            time),
        syncOfChanges,
        reads(),
        readFrom,
        session);
  }
}
