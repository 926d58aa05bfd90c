package io.cadastre.cli.base;

import io.cadastre.client.MetadataClient;
import io.cadastre.client.MetadataClientBuilder;
import io.cadastre.client.RetrySettings;
import io.cadastre.client.Waiting;
import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.config.DurationType;
import io.cadastre.core.config.HostPort;
import io.cadastre.core.tls.ReloadingTls;
import io.cadastre.core.tls.TlsFiles;
import io.cadastre.core.version.Releases;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.logging.LogManager;

/** Makes the client of a command from its options. */
public final class ClientFactory {
  /**
   * After this long without anything but refused connections a command gives up. The masters of a
   * cluster that restarts open their ports within a few seconds.
   */
  private static final Duration REFUSED_PATIENCE = Duration.ofSeconds(10);

  private ClientFactory() {}

  /** Connects when first used. */
  public static MetadataClient open(CliContext context, ClusterAddress address) {
    return builder(context, address).build();
  }

  /**
   * What all commands have in common. Operators and the gateway need the cluster during its upgrade
   * too.
   */
  public static MetadataClientBuilder builder(CliContext context, ClusterAddress address) {
    return builder(context, address, Optional.ofNullable(context.options().user()));
  }

  /**
   * As above.
   *
   * @param typedUser as whom to call; empty: as whoever runs the command
   */
  static MetadataClientBuilder builder(
      CliContext context, ClusterAddress address, Optional<String> typedUser) {
    return builder(context, address, typedUser, timeout(context, address));
  }

  private static MetadataClientBuilder builder(
      CliContext context, ClusterAddress address, Optional<String> typedUser, Duration timeout) {
    quietLogs(context.options().verbose());
    Optional<TlsFiles> tls = TlsFiles.of(address.configuration());
    String user = typedUser.orElseGet(() -> user(context, address, tls));
    MetadataClientBuilder builder = MetadataClient.builder();
    tls.ifPresent(builder::tls);
    address.configuration().get(ConfigKeys.TOKEN).ifPresent(builder::token);
    return builder
        .masters(address.masters().stream().map(HostPort::toString).toList())
        .oldestRelease(Releases.PREVIOUS)
        .user(user)
        .groups(
            () -> user.isEmpty() ? List.of() : SystemGroups.ofThisSystem(context.output()).of(user))
        .callTimeout(timeout)
        .retry(retry(context, address, timeout, isTimeoutTyped(context, address)))
        .syncOfChanges(SyncSettings.of(address.configuration()))
        .readFrom(address.configuration().get(ConfigKeys.USER_READ_FROM));
  }

  /** For a command that applies --timeout to itself, and reports its own retries. */
  public static MetadataClientBuilder builderIgnoringTimeout(
      CliContext context, ClusterAddress address, Optional<String> typedUser) {
    Duration timeout = address.configuration().get(ConfigKeys.USER_CALL_TIMEOUT);
    return builder(context, address, typedUser, timeout)
        .retry(retry(context, address, timeout, true).withWaiting(Waiting.SILENTLY));
  }

  /** Without --timeout, has the client wait for this long, and announce that. */
  static void defaultTimeout(
      MetadataClientBuilder builder, CliContext context, ClusterAddress address, Duration timeout) {
    if (context.options().timeout() == null) {
      builder.callTimeout(timeout).retry(retry(context, address, timeout, true));
    }
  }

  /** Whom the token names (empty here), or the certificate, or the user of this system. */
  private static String user(CliContext context, ClusterAddress address, Optional<TlsFiles> tls) {
    return address
        .configuration()
        .get(ConfigKeys.TOKEN)
        .map(unread -> "")
        .or(() -> tls.map(ReloadingTls::new).flatMap(ReloadingTls::user))
        .orElseGet(context.environment()::user);
  }

  private static RetrySettings retry(
      CliContext context, ClusterAddress address, Duration timeout, boolean deliberate) {
    // Who says how long to wait means a cluster that is starting, too.
    Duration patience = deliberate ? Duration.ZERO : REFUSED_PATIENCE;
    int pauseMillis = (int) address.configuration().get(ConfigKeys.USER_RETRY_PAUSE_MAX).toMillis();
    return new RetrySettings(
        true,
        RetrySettings.DEFAULT.initialBackoffMillis(),
        Math.max(RetrySettings.DEFAULT.initialBackoffMillis(), pauseMillis),
        RetrySettings.DEFAULT.storeAttempts(),
        new Waiting(patience, new WaitNotice(context, address, timeout, patience)));
  }

  static boolean isTimeoutTyped(CliContext context, ClusterAddress address) {
    return context.options().timeout() != null
        || address.configuration().origin(ConfigKeys.USER_CALL_TIMEOUT).equals("-D");
  }

  /** How long a call may take. */
  public static Duration timeout(CliContext context, ClusterAddress address) {
    return context.options().timeout() == null
        ? address.configuration().get(ConfigKeys.USER_CALL_TIMEOUT)
        : DurationType.read(context.options().timeout(), "--timeout");
  }

  /** What libraries log is no concern of the user: failures are reported by the command itself. */
  private static void quietLogs(boolean verbose) {
    if (!verbose) {
      LogManager.getLogManager().reset();
    }
  }
}
