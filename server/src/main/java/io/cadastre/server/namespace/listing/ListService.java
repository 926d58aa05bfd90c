package io.cadastre.server.namespace.listing;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.cadastre.core.api.proto.ListRequest;
import io.cadastre.core.api.proto.ListToken;
import io.cadastre.core.api.proto.ServedAt;
import io.cadastre.core.api.proto.ShortList;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.core.path.PathPattern;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.namespace.balance.ServedReads;
import io.cadastre.server.state.admission.Permit;
import io.cadastre.server.state.cache.InodeAccess;
import io.cadastre.server.sync.freshness.Window;
import io.cadastre.server.transaction.access.Caller;
import io.cadastre.server.transaction.access.PathResolver;
import io.cadastre.server.transaction.access.Permissions;
import io.cadastre.server.transaction.access.Resolution;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/**
 * Opens listings of directories and of single files. Thread-safe; called on threads that may wait
 * for reads of the inode store.
 */
public final class ListService {
  /** The largest page size that a caller may request. */
  public static final int MAX_PAGE_ENTRIES = 10_000;

  private final String node;
  private final PathResolver resolver;
  private final ListViews views;
  private final Supplier<AppliedView> newest;
  private final int pageEntries;
  private final ServedReads counted;
  private final LoadedSubtrees loaded;

  /**
   * @param newest takes a view of this master's newest state
   */
  public ListService(
      String node,
      PathResolver resolver,
      ListViews views,
      Supplier<AppliedView> newest,
      ServedReads counted,
      LoadedSubtrees loaded,
      int pageEntries) {
    this.loaded = loaded;
    this.counted = counted;
    this.newest = newest;
    this.node = node;
    this.resolver = resolver;
    this.views = views;
    this.pageEntries = pageEntries;
  }

  /**
   * Opens a listing as soon as the caller's share of the views allows.
   *
   * @param afterWait runs the opener if the listing had to wait
   * @param opener passes the slot to {@link #open}, or returns empty to free it
   * @return fails with BUSY if no slot becomes free in time
   */
  public CompletableFuture<Optional<Listing>> admit(
      Caller caller,
      long deadlineNanos,
      Executor afterWait,
      Function<Permit, Optional<Listing>> opener) {
    CompletableFuture<Permit> slot = views.admit(caller.share(), deadlineNanos);
    return (slot.isDone() ? slot.thenApply(opener) : slot.thenApplyAsync(opener, afterWait))
        .whenComplete((listing, failure) -> {
          if (failure != null || listing.isEmpty()) {
            slot.thenAccept(Permit::close);
          }
        });
  }

  /**
   * Returns a directory's whole listing as one serialized page, or an empty one if it does not fit.
   * It takes no slot, and the view stays with the caller.
   *
   * @param resolution of the path in this view, which the caller may reach
   */
  public ByteString onlyPage(
      ShortList request, Resolution resolution, Caller caller, AppliedView view, ServedAt served) {
    try (Listing listing =
        open(
            ListRequest.newBuilder()
                .setBlockVersion(request.getBlockVersion())
                .setSync(request.getSync())
                .build(),
            caller,
            resolution.path(),
            resolution,
            ListToken.getDefaultInstance(),
            null,
            views.unregistered(view),
            false,
            served)) {
      return listing.onlyPage().map(UnsafeByteOperations::unsafeWrap).orElse(ByteString.EMPTY);
    }
  }

  /**
   * Opens a listing.
   *
   * @param partial whether its sync has stopped at the end of its window
   * @param slot from {@link #admit}; closed with the listing
   * @param view the newest state; this method takes ownership of it
   * @param served the origin of the view. If the listing resumes on its earlier view, only the
   *     stale reason is used
   * @throws MetadataException VIEW_EXPIRED if the token's view is gone and the caller did not allow
   *     a newer one
   */
  public Listing open(
      ListRequest request,
      boolean partial,
      Caller caller,
      Permit slot,
      AppliedView view,
      ServedAt served) {
    ListViews.Lease lease = null;
    try {
      NamespacePath path = NamespacePath.of(request.getPath());
      if (request.getPageEntries() < 0 || request.getPageEntries() > MAX_PAGE_ENTRIES) {
        throw MetadataException.invalid(
            "page_entries",
            "expected 1 to " + MAX_PAGE_ENTRIES + ", or 0 for the server's default");
      }
      ListScope listed = ListScope.of(request, path);
      ListToken token = listed.token();
      Optional<ListViews.Lease> earlier =
          token.getViewId() != 0 && listed.isSynced() && token.getNode().equals(node)
              ? views.resume(token.getViewId(), slot)
              : Optional.empty();
      boolean resumed = !request.getResumeToken().isEmpty();
      if (resumed && earlier.isEmpty() && !request.getAllowNewerView()) {
        throw new MetadataException(
            ErrorCode.VIEW_EXPIRED,
            "The state that the listing began with is no longer available; restart the listing, or"
                + " allow it to continue on a newer state");
      }
      if (earlier.isPresent()) {
        view.close();
        lease = earlier.get();
      } else {
        AppliedView taken = view;
        view = null;
        lease = views.open(taken, slot);
      }
      boolean newerView = resumed && earlier.isEmpty();
      ListViews.Lease held = lease;
      return held.read(() -> {
        Resolution resolution = resolver.resolve(held.view(), path, caller);
        return open(
            request,
            caller,
            path,
            resolution,
            token.toBuilder().setSyncedEntries(listed.syncedEntries(partial)).build(),
            listed.pattern(),
            held,
            newerView,
            served);
      });
    } catch (RuntimeException e) {
      if (lease != null) {
        views.release(lease, true);
      } else if (view != null) {
        view.close();
      }
      throw e;
    }
  }

  private Listing open(
      ListRequest request,
      Caller caller,
      NamespacePath path,
      Resolution resolution,
      ListToken token,
      PathPattern pattern,
      ListViews.Lease lease,
      boolean newerView,
      ServedAt served) {
    InodeBody body = resolution.body();
    boolean directory = body.getKind() == InodeKind.DIRECTORY;
    if (directory) {
      Permissions.check(caller, path, InodeAccess.of(body), ReadableTotals.LIST);
    }
    // Totals are as fresh as a count only after the sync of a listing that began with them.
    boolean totals =
        request.getTotals() && (request.getResumeToken().isEmpty() || token.getTotals());
    ListToken.Builder next =
        ListToken.newBuilder()
            .setNode(node)
            .setViewId(lease.id())
            .setPath(path.toString())
            .setRecursive(request.getRecursive())
            .setSyncedEntries(token.getSyncedEntries())
            .setNamePrefix(request.getNamePrefix())
            .setPattern(request.getPattern())
            .setTotals(totals)
            .setSent(token.getSent());
    NamespacePath top = directory ? path : path.parent();
    boolean descends = request.getRecursive() || pattern != null;
    DirectoryWalk.Scope scope =
        new DirectoryWalk.Scope(lease.view(), resolver.blocks(), top, descends, caller);
    Function<LongPredicate, DirectoryWalk> walks =
        skipped -> {
          DirectoryWalk walk = new DirectoryWalk(scope, skipped);
          if (directory) {
            return walk.named(request.getNamePrefix())
                .matching(pattern, request.getSync().getSkipRefused())
                .in(body.getId(), Window.start(token.getAfter(), request.getNamePrefix()), true);
          }
          return token.getAfter().isEmpty() && path.name().startsWith(request.getNamePrefix())
              ? walk.onlyFile(path.name(), resolution.row())
              : walk;
        };
    boolean unloaded =
        totals
            && loaded.maySkipLoad(lease.view(), path, request.getSync(), served.getStaleReason());
    return new Listing(
        views,
        lease,
        new Listing.Listed(
            resolution.row(),
            walks,
            new ReadableTotals(lease.view(), caller),
            new CurrentAccess(newest, resolver, caller),
            counted,
            shown -> loaded.hasChildCounts(lease.view(), shown, request.getSync()),
            entry -> !unloaded || loaded.isLoaded(lease.view(), NamespacePath.of(entry)),
            path,
            token.getAfter().isEmpty() && request.getNamePrefix().isEmpty() && pattern == null),
        pattern == null ? request : request.toBuilder().setRecursive(true).build(),
        next,
        served.toBuilder()
            .setStateIndex(lease.view().stateIndex())
            .setTerm(lease.view().term())
            .setNode(node)
            .build(),
        top,
        newerView,
        request.getPageEntries() > 0 ? request.getPageEntries() : pageEntries);
  }
}
