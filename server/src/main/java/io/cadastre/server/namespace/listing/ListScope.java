package io.cadastre.server.namespace.listing;

import com.google.protobuf.InvalidProtocolBufferException;
import io.cadastre.core.api.proto.ListRequest;
import io.cadastre.core.api.proto.ListToken;
import io.cadastre.core.api.proto.SyncOptions;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.core.path.PathPattern;
import io.cadastre.server.sync.freshness.Query;
import io.cadastre.server.sync.freshness.SyncDepth;
import io.cadastre.server.sync.freshness.Window;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Where a listing begins, and what it must sync first. Immutable.
 *
 * @param token the request's, or the position of a new listing
 * @param pattern null if the request has none
 */
public record ListScope(
    ListRequest request, NamespacePath path, ListToken token, PathPattern pattern) {
  /**
   * @throws MetadataException INVALID_ARGUMENT
   */
  public static ListScope of(ListRequest request, NamespacePath path) {
    if (!request.getNamePrefix().isEmpty()
        && (request.getRecursive() || request.getNamePrefix().contains("/"))) {
      throw MetadataException.invalid(
          "prefix",
          "expected the start of a name without a slash, in a listing that is not recursive");
    }
    if (request.getPattern().isEmpty()) {
      return new ListScope(request, path, token(request, path), null);
    }
    if (!request.getNamePrefix().isEmpty() || request.getTotals()) {
      throw MetadataException.invalid("pattern", "cannot be combined with a prefix or totals");
    }
    PathPattern pattern = new PathPattern(request.getPattern(), request.getRecursive());
    return new ListScope(request, path, token(request, path), pattern);
  }

  /**
   * Whether the sync of an earlier request has covered what this one shows. A window holds only in
   * its own view.
   */
  boolean isSynced() {
    long covered = token.getSyncedEntries();
    return !request.getResumeToken().isEmpty()
        && !token.getUnsynced()
        && (covered == 0
            || (request.getLimit() > 0
                && request.getLimit() <= covered
                && request.getNamePrefix().equals(token.getNamePrefix())
                && !request.getAllowNewerView()));
  }

  /**
   * What is synced if it is due; empty if an earlier request has done that.
   *
   * @param wasSmall whether the directory has been too small for a window ever since its last
   *     listing
   */
  public Optional<Query> toSync(BooleanSupplier wasSmall) {
    if (isSynced()) {
      return Optional.empty();
    }
    if (request.getRecursive() || request.getTotals() || pattern != null) {
      return Optional.of(new Query(path, SyncDepth.ALL, request.getSync()).matching(pattern));
    }
    if (isRefresh()) {
      return Optional.of(new Query(path, SyncDepth.CHILDREN, request.getSync()));
    }
    // Of a path below an entry, only the first name is a position in this directory.
    String after = token.getAfter().split("/", 2)[0];
    long left = request.getLimit() > 0 ? Math.max(1, request.getLimit() - token.getSent()) : 0;
    // The earlier request has compared a small directory whole, unless it has left it unloaded.
    SyncOptions options =
        token.getUnsynced() && wasSmall.getAsBoolean()
            ? request.getSync().toBuilder().setIntervalMillis(-1).clearScope().build()
            : request.getSync();
    return Optional.of(
        new Query(path, SyncDepth.CHILDREN, options)
            .within(Window.of(after, request.getNamePrefix(), left)));
  }

  /**
   * See {@code ListToken.synced_entries}.
   *
   * @param partial whether this request's sync has stopped at the end of its window
   */
  long syncedEntries(boolean partial) {
    return isSynced() ? token.getSyncedEntries() : partial ? request.getLimit() : 0;
  }

  /**
   * Hadoop's client, also that of earlier releases, refreshes a whole directory with this request.
   */
  private boolean isRefresh() {
    SyncOptions sync = request.getSync();
    return request.getLimit() == 1
        && token.getAfter().isEmpty()
        && request.getNamePrefix().isEmpty()
        && sync.hasIntervalMillis()
        && sync.getIntervalMillis() == 0;
  }

  private static ListToken token(ListRequest request, NamespacePath path) {
    if (request.getResumeToken().isEmpty()) {
      if (request.getStartAfter().isEmpty()) {
        return ListToken.getDefaultInstance();
      }
      NamespacePath after = StartAfter.resolve(path, request.getStartAfter(), "start_after");
      return ListToken.newBuilder().setAfter(after.relativeTo(path)).build();
    }
    try {
      ListToken token = ListToken.parseFrom(request.getResumeToken());
      if (!token.getPath().equals(path.toString())
          || token.getRecursive() != request.getRecursive()
          || !token.getPattern().equals(request.getPattern())
          || !request.getNamePrefix().startsWith(token.getNamePrefix())
          || token.getAfter().isEmpty()
          || token.getSent() < 0) {
        throw MetadataException.invalid("resume_token", "it belongs to another listing");
      }
      return token;
    } catch (InvalidProtocolBufferException e) {
      throw MetadataException.invalid("resume_token", "it is damaged");
    }
  }
}
