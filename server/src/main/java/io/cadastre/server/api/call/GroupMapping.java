package io.cadastre.server.api.call;

import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.config.Configuration;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.thread.Threads;
import io.cadastre.core.time.TimeSource;
import io.cadastre.core.user.IdCommand;
import io.cadastre.core.user.ServiceAccounts;
import io.cadastre.server.cluster.quorum.HealthWarning;
import io.cadastre.server.cluster.quorum.WarningCode;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The groups that a master adds to those of a credential: from the group file, from the host, and
 * from the name of a Kubernetes service account. Thread-safe; only its own threads block.
 */
public final class GroupMapping implements AutoCloseable {
  private static final long RELOAD_MILLIS = 1_000;
  private static final int LOOKUP_THREADS = 4;
  private static final int MAX_QUEUED_LOOKUPS = 1_000;
  private static final long IDLE_SECONDS = 60;

  /** The longest wait for a lookup, including its time in the queue. */
  private static final long MAX_WAIT_SECONDS = 10;

  // Both start their threads on first use.
  private final ScheduledExecutorService reloads;
  private final ExecutorService lookups;

  /** Null if it is not configured. */
  private final GroupFile file;

  /** Null if it is not configured. */
  private final HostGroups host;

  /**
   * Reads the group file.
   *
   * @param node the master's name, for its threads
   * @throws MetadataException INVALID_ARGUMENT if the file cannot be loaded
   */
  public GroupMapping(Configuration configuration, String node) {
    file = configuration.get(ConfigKeys.SECURITY_GROUPS_FILE).map(GroupFile::new).orElse(null);
    reloads = Threads.scheduler(1, Threads.named(node + "-group-file"));
    lookups =
        new ThreadPoolExecutor(
            LOOKUP_THREADS,
            LOOKUP_THREADS,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(MAX_QUEUED_LOOKUPS),
            Threads.numbered(node + "-group-lookup"));
    host =
        configuration.get(ConfigKeys.SECURITY_GROUPS_HOST)
            ? new HostGroups(
                IdCommand.OF_HOST,
                configuration.get(ConfigKeys.SECURITY_GROUPS_HOST_TTL),
                TimeSource.system(),
                lookups)
            : null;
  }

  /** Starts to watch the group file. */
  public void start() {
    if (file != null) {
      reloads.scheduleWithFixedDelay(
          file::reload, RELOAD_MILLIS, RELOAD_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  /**
   * Adds a user's groups to those that are known. Returns the same list if there is none to add.
   *
   * @throws MetadataException BUSY while the host has not reported them
   */
  List<String> addTo(List<String> known, String user) {
    List<String> groups = union(known, ServiceAccounts.groupsOf(user));
    groups = file == null ? groups : union(groups, file.groupsOf(user));
    return host == null ? groups : union(groups, host.groupsOf(user));
  }

  private static List<String> union(List<String> first, List<String> second) {
    if (second.isEmpty()) {
      return first;
    }
    if (first.isEmpty()) {
      return second;
    }
    Set<String> all = new LinkedHashSet<>(first);
    all.addAll(second);
    return List.copyOf(all);
  }

  boolean usesHost() {
    return host != null;
  }

  /** Completes when {@link #addTo} is worth trying for this user; empty if it is now. */
  Optional<CompletableFuture<?>> lookup(String user) {
    return host.lookup(user)
        .map(lookup -> lookup.copy().orTimeout(MAX_WAIT_SECONDS, TimeUnit.SECONDS));
  }

  public List<HealthWarning> warnings() {
    List<HealthWarning> warnings = new ArrayList<>();
    if (file != null) {
      file.rejection()
          .map(reason ->
              "This master still uses its previous groups, and would not start with the current file: "
                  + reason)
          .map(WarningCode.GROUP_FILE_REJECTED::warning)
          .ifPresent(warnings::add);
      file.ambiguity()
          .map(lines ->
              "This master ignores ambiguous lines, and would not start with them: " + lines)
          .map(WarningCode.GROUP_FILE_AMBIGUOUS::warning)
          .ifPresent(warnings::add);
    }
    if (host != null) {
      host.failure()
          .map(reason ->
              "This master cannot look up groups, and refuses users whose groups it has not cached: "
                  + reason)
          .map(WarningCode.GROUP_LOOKUP_FAILING::warning)
          .ifPresent(warnings::add);
    }
    return warnings;
  }

  @Override
  public void close() {
    reloads.shutdownNow();
    lookups.shutdownNow();
  }
}
