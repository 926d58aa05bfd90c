package io.cadastre.cli.base;

import io.cadastre.client.MetadataClient;
import io.cadastre.client.MetadataClientBuilder;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.api.proto.LoadType;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.json.Json;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.core.version.Build;
import io.cadastre.core.version.Releases;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;

/** A command that talks to the cluster. */
public abstract class ClusterCommand extends CliCommand {
  private static final Set<ErrorCode> NOBODY_ANSWERED =
      EnumSet.of(ErrorCode.UNAVAILABLE, ErrorCode.NOT_LEADER, ErrorCode.DEADLINE_EXCEEDED);

  private ClusterAddress address;

  /** Runs it; the client is closed afterwards. */
  protected abstract ExitCodes run(MetadataClient client) throws Exception;

  @Override
  protected final ExitCodes run() throws Exception {
    Optional<ReadingOptions> reading = ReadingOptions.of(spec());
    reading.ifPresent(ReadingOptions::check);
    check();
    reading.ifPresent(options -> options.warn(output()));
    address = new ClusterLocator(context().options(), context().environment()).locate();
    MetadataClientBuilder builder =
        timeoutLimitsRequests()
            ? ClientFactory.builder(context(), address, actingUser())
            : ClientFactory.builderIgnoringTimeout(context(), address, actingUser());
    defaultTimeout()
        .ifPresent(timeout -> ClientFactory.defaultTimeout(builder, context(), address, timeout));
    if (needsUpgradedCluster() && Releases.isVersion(Build.VERSION)) {
      builder.oldestRelease(Build.VERSION);
    }
    reading.ifPresent(options -> options.apply(builder, address.configuration()));
    try (MetadataClient client = builder.build()) {
      try {
        reading.ifPresent(options -> options.await(client));
        ExitCodes exit = run(client);
        if (context().options().printSession()) {
          print(client.session());
        }
        return exit;
      } catch (MetadataException e) {
        throw explained(client, e);
      }
    }
  }

  private void print(String session) {
    if (json()) {
      output().json(Json.object().put("session", session));
    } else {
      output().line(session);
    }
  }

  /** With what helps the user on. */
  final RuntimeException explained(MetadataClient client, RuntimeException failure) {
    if (!(failure instanceof MetadataException reported)) {
      return failure;
    }
    if (NOBODY_ANSWERED.contains(reported.code())) {
      return withMasters(reported);
    }
    return reported.code() == ErrorCode.NOT_FOUND
        ? new UnicodeVariants(client).mentioned(reported)
        : reported;
  }

  /**
   * Looks at the options before anything is sent; throws a {@link CliFailure} if they are wrong.
   */
  protected void check() {}

  /**
   * Whether a leader of the previous release fails the command. Such a leader would ignore patterns
   * and other new options of the commands below {@code fs}.
   */
  protected boolean needsUpgradedCluster() {
    return spec().qualifiedName().contains(" fs ");
  }

  /** How long this command waits without --timeout; empty: as long as a call may take. */
  protected Optional<Duration> defaultTimeout() {
    return Optional.empty();
  }

  /** Whether --timeout applies to each request. Otherwise the command applies it itself. */
  protected boolean timeoutLimitsRequests() {
    return true;
  }

  /** The value of --timeout, or this one without it. */
  protected final Duration timeoutOr(Duration fallback) {
    return context().options().timeout() == null
        ? fallback
        : ClientFactory.timeout(context(), address);
  }

  /** As whom it calls; empty: as whoever runs it. */
  protected Optional<String> actingUser() {
    return Optional.ofNullable(context().options().user());
  }

  /** The status of a file whose contents are needed. The store must confirm that it is missing. */
  protected final FileStatus statusOfSource(MetadataClient client, NamespacePath path) {
    ReadOptions options =
        ReadingOptions.of(spec())
            .map(reading -> reading.withLevel(ReadOptions.DEFAULT, address.configuration()))
            .orElse(ReadOptions.DEFAULT);
    return client.getStatus(path.toString(), options.withLoadType(LoadType.ALWAYS)).value();
  }

  /** The cluster of this run. */
  protected final ClusterAddress address() {
    return address;
  }

  /** Says which masters were asked, and why those. */
  final MetadataException withMasters(MetadataException e) {
    return e.with("asked", address.masters() + " from " + address.origin());
  }
}
