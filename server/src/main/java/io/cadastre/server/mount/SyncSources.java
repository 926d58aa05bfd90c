package io.cadastre.server.mount;

import io.cadastre.core.api.proto.FeedInfo;
import io.cadastre.core.config.ConfigKey;
import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.config.Configuration;
import io.cadastre.core.config.DurationType;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.core.shell.ShellWords;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.EventRows;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reports how mounts learn of the changes that other programs make. Sends no request to a store.
 * Thread-safe.
 */
public final class SyncSources {
  private static final int MAX_NAMED_MOUNTS = 10;

  private final Configuration configuration;
  private final MountedFileSystems stores;

  public SyncSources(Configuration configuration, MountedFileSystems stores) {
    this.configuration = configuration;
    this.stores = stores;
  }

  /** The mount that holds the feed's directory, and the mounts below it. */
  public List<FeedInfo.Mount> of(AppliedView view, NamespacePath feed) {
    List<FeedInfo.Mount> mounts = new ArrayList<>();
    view.mounts().resolve(feed).ifPresent(found -> mounts.add(describe(view, found.mount(), feed)));
    view.mounts()
        .mountsBelow(feed)
        .forEach(mount -> mounts.add(describe(view, mount, mount.path())));
    return mounts;
  }

  /** All sources of a mount, including those that cover only new files or only some subtrees. */
  public List<String> of(AppliedView view, MountPoint mount) {
    List<String> sources = new ArrayList<>(describe(view, mount, mount.path()).getSourcesList());
    if (mount.inactive()) {
      return sources;
    }
    if (effective(view, mount.path(), ConfigKeys.USER_FILE_METADATA_LOAD_TYPE)
        .name()
        .equals("ALWAYS")) {
      sources.add("the load type ALWAYS (new files only)");
    }
    long subtrees =
        view.policies().under(mount.path()).entrySet().stream()
            .filter(policy -> !policy.getKey().equals(mount.path()) && syncs(policy.getValue()))
            .filter(
                policy ->
                    view.mounts().resolve(policy.getKey()).orElseThrow().mount().mountId()
                        == mount.mountId())
            .count();
    if (subtrees > 0) {
      sources.add(
          subtrees == 1 ? "the policy of 1 subtree" : "the policies of " + subtrees + " subtrees");
    }
    return sources;
  }

  private static boolean syncs(Map<String, String> policy) {
    return Stream.of(
            ConfigKeys.USER_FILE_METADATA_SYNC_INTERVAL,
            ConfigKeys.USER_FILE_METADATA_SYNC_SCHEDULE)
        .anyMatch(
            key ->
                policy.containsKey(key.name())
                    && !key.parse(policy.get(key.name()), "policy").isNegative());
  }

  /** The sync interval of a path's policy or of the master; negative for none. */
  public Duration interval(AppliedView view, NamespacePath path) {
    return effective(view, path, ConfigKeys.USER_FILE_METADATA_SYNC_INTERVAL);
  }

  /** Empty if every mount has a source. */
  public String warning(AppliedView view, NamespacePath feed) {
    List<String> blind =
        of(view, feed).stream()
            .filter(mount -> mount.getSourcesCount() == 0)
            .map(FeedInfo.Mount::getPath)
            .toList();
    if (blind.isEmpty()) {
      return "";
    }
    return "Changes that bypass Cadastre in the store of "
        + blind.stream().limit(MAX_NAMED_MOUNTS).collect(Collectors.joining(", "))
        + (blind.size() > MAX_NAMED_MOUNTS ? " and others" : "")
        + " reach the feed only after a manual sync. Enable store events, or run: cadastre path-conf set "
        + ShellWords.quote(feed)
        + " "
        + ConfigKeys.USER_FILE_METADATA_SYNC_SCHEDULE.name()
        + "=5m";
  }

  private FeedInfo.Mount describe(AppliedView view, MountPoint mount, NamespacePath path) {
    FeedInfo.Mount.Builder described = FeedInfo.Mount.newBuilder().setPath(mount.path().toString());
    if (!mount.inactive()) {
      EventRows.Mounts events = view.image(EventRows.TABLE);
      if (events.all().contains(mount.mountId())
          || EventSourceLimit.sourceOf(stores, mount).isPresent()) {
        described.addSources("store events");
      }
      Duration fallback = configuration.get(ConfigKeys.EVENTS_FALLBACK_INTERVAL);
      if (events.failing().contains(mount.mountId()) && !fallback.isNegative()) {
        described.addSources("a fallback interval of " + DurationType.text(fallback.toMillis()));
      }
      period(view, path, ConfigKeys.USER_FILE_METADATA_SYNC_SCHEDULE)
          .ifPresent(text -> described.addSources("a sync every " + text));
      period(view, path, ConfigKeys.USER_FILE_METADATA_SYNC_INTERVAL)
          .ifPresent(text -> described.addSources("a sync interval of " + text));
    }
    return described.build();
  }

  private Optional<String> period(AppliedView view, NamespacePath path, ConfigKey<Duration> key) {
    Duration period = effective(view, path, key);
    return period.isNegative()
        ? Optional.empty()
        : Optional.of(DurationType.text(period.toMillis()));
  }

  private <T> T effective(AppliedView view, NamespacePath path, ConfigKey<T> key) {
    return view.policies()
        .effective(path, key.name())
        .map(policy -> key.parse(policy.value(), "policy " + policy.origin()))
        .orElseGet(() -> configuration.get(key));
  }
}
