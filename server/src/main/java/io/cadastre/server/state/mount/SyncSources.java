package io.cadastre.server.state.mount;

import io.cadastre.core.api.proto.FeedInfo;
import io.cadastre.core.api.proto.LoadType;
import io.cadastre.core.api.proto.SyncOptions;
import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.config.DurationType;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.core.shell.ShellWords;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.EventRows;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Describes how mounts learn of the changes that other programs make, as {@link MountFreshness} has
 * decided. Sends no request to a store. Thread-safe.
 */
public final class SyncSources {
  private static final int MAX_NAMED_MOUNTS = 10;

  private final MountFreshness choices;
  private final MountedFileSystems stores;

  public SyncSources(MountFreshness choices, MountedFileSystems stores) {
    this.choices = choices;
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

  /** An inactive mount never checks its store. */
  public boolean isExact(AppliedView view, MountPoint mount) {
    return !mount.inactive() && choices.choice(view, mount.path()).isExact();
  }

  /** All sources of a mount, including those that cover only new files or only some subtrees. */
  public List<String> of(AppliedView view, MountPoint mount) {
    List<String> sources = new ArrayList<>(describe(view, mount, mount.path()).getSourcesList());
    if (mount.inactive()) {
      return sources;
    }
    if (isExact(view, mount)) {
      long cached = subtrees(view, mount, path -> beginsCache(view, path));
      if (cached > 0) {
        String exception = cached == 1 ? "1 subtree that caches" : cached + " subtrees that cache";
        sources.add(sources.remove(sources.size() - 1) + ", except in " + exception);
      }
      return sources;
    }
    if (choices.loadType(view, mount.path(), SyncOptions.getDefaultInstance()) == LoadType.ALWAYS) {
      sources.add("the load type ALWAYS (new files only)");
    }
    long subtrees = subtrees(view, mount, path -> syncsItself(view, path));
    if (subtrees > 0) {
      sources.add(
          subtrees == 1 ? "the policy of 1 subtree" : "the policies of " + subtrees + " subtrees");
    }
    return sources;
  }

  /** Counts the matching paths with a policy in a mount, other than its mount point. */
  private static long subtrees(
      AppliedView view, MountPoint mount, Predicate<NamespacePath> matches) {
    return view.policies().under(mount.path()).keySet().stream()
        .filter(path -> !path.equals(mount.path()) && matches.test(path))
        .filter(
            path -> view.mounts().resolve(path).orElseThrow().mount().mountId() == mount.mountId())
        .count();
  }

  private boolean beginsCache(AppliedView view, NamespacePath path) {
    return !choices.choice(view, path).isExact() && choices.choice(view, path.parent()).isExact();
  }

  /** Whether a policy syncs its path more often than the parent. */
  private boolean syncsItself(AppliedView view, NamespacePath path) {
    NamespacePath parent = path.parent();
    return MountFreshness.isShorter(
            choices.choice(view, path).intervalMillis(),
            choices.choice(view, parent).intervalMillis())
        || MountFreshness.isShorter(
            choices.scheduleMillis(view, path), choices.scheduleMillis(view, parent));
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
      if (view.image(EventRows.TABLE).all().contains(mount.mountId())
          || EventSourceLimit.sourceOf(stores, mount).isPresent()) {
        described.addSources("store events");
      }
      long period = choices.scheduleMillis(view, path);
      if (period > 0) {
        described.addSources("a sync every " + DurationType.text(period));
      }
      MountFreshness.Choice choice = choices.choice(view, path);
      if (choice.isExact()) {
        String reason = choice.basis().isImplied() ? " (" + choice.basis().text() + ")" : "";
        described.addSources("a sync on every access" + reason);
      } else if (choice.intervalMillis() > 0) {
        described.addSources("a sync interval of " + choice.intervalText());
      }
    }
    return described.build();
  }
}
