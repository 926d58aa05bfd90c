package io.cadastre.server.namespace.through;

import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.journal.record.proto.OpenIntent;
import io.cadastre.server.namespace.operation.RequestedMode;
import io.cadastre.server.transaction.access.Caller;
import io.cadastre.ufs.spi.StoreLookup;
import io.cadastre.ufs.spi.UfsAttributes;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsListing;
import io.cadastre.ufs.spi.UfsPath;
import io.cadastre.ufs.spi.UfsStatus;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A chain of directories: made from the top down, so a first part of it may be there. A store that
 * makes a directory and gives it away in two steps may have made only the first.
 */
final class DirectoryLook {
  private static final Logger LOG = LoggerFactory.getLogger(DirectoryLook.class);

  private DirectoryLook() {}

  static Finding of(IntentResolver.Look look) {
    List<String> paths = look.intent().getStorePathsList();
    List<InodeBody> bodies = look.created();
    Map<Long, UfsStatus> statuses = new HashMap<>();
    for (int i = 0; i < paths.size(); i++) {
      StoreLookup there = look.store().status(paths.get(i));
      if (there instanceof StoreLookup.Unknown unknown) {
        return new Finding.Unknown(unknown.reason());
      }
      if (there instanceof StoreLookup.Present present && present.status().isDirectory()) {
        statuses.put(bodies.get(i).getId(), present.status());
        continue;
      }
      int made = i;
      Supplier<Finding> rest = () -> makeRest(look, statuses, made);
      Finding whenQuiet = made == 0 ? new Finding.NotDone() : new Finding.Half(rest);
      return there instanceof StoreLookup.Absent
          ? look.repeatable(whenQuiet, () -> repeat(look, statuses, rest))
          : whenQuiet;
    }
    if (look.owners() && anyIsNotGivenAway(bodies, statuses)) {
      Supplier<Finding> rest = () -> giveAway(look, statuses);
      return look.repeatable(new Finding.Half(rest), () -> repeat(look, statuses, rest));
    }
    return look.done(statuses);
  }

  /** An earlier leader may still remove a directory that the store did not give to its owner. */
  private static Finding repeat(
      IntentResolver.Look look, Map<Long, UfsStatus> statuses, Supplier<Finding> rest) {
    // A marker is written without a lookup, and must not end up below a file.
    String parent = UfsPath.parent(look.intent().getStorePaths(0));
    if (look.intent().getMarker() != OpenIntent.Marker.NO_MARKER
        && look.store().status(parent).orThrow().filter(UfsStatus::isDirectory).isEmpty()) {
      return new Finding.Unknown("the store does not have its parent");
    }
    Finding found = rest.get();
    return look.owners() && anyIsNotGivenAway(look.created(), statuses)
        ? new Finding.Unknown("the store has not set its owner")
        : found;
  }

  private static boolean anyIsNotGivenAway(List<InodeBody> bodies, Map<Long, UfsStatus> statuses) {
    return bodies.stream()
        .anyMatch(
            body -> statuses.containsKey(body.getId()) && !isOf(statuses.get(body.getId()), body));
  }

  private static boolean isOf(UfsStatus status, InodeBody body) {
    // The store chooses the group.
    return status.owner().equals(body.getOwner());
  }

  /** A directory with other entries may be another user's, moved there by the caller. */
  private static boolean holdsOnlyTheChain(IntentResolver.Look look, String directory) {
    List<String> chain = look.intent().getStorePathsList();
    try (UfsListing listing = look.store().list(directory, null)) {
      UfsListing.Page page = listing.next(look.store().deadline());
      return page.last()
          && page.unreadable().isEmpty()
          && page.entries().stream()
              .allMatch(entry -> chain.contains(UfsPath.child(directory, entry.name())));
    }
  }

  private static Finding giveAway(IntentResolver.Look look, Map<Long, UfsStatus> statuses) {
    List<String> paths = look.intent().getStorePathsList();
    for (int i = 0; i < paths.size(); i++) {
      InodeBody body = look.created().get(i);
      if (isOf(statuses.get(body.getId()), body)) {
        continue;
      }
      UfsAttributes wanted = UfsAttributes.NONE.withOwner(body.getOwner());
      try {
        if (holdsOnlyTheChain(look, paths.get(i))) {
          statuses.put(body.getId(), look.store().setAttributes(paths.get(i), wanted));
        }
      } catch (UfsException e) {
        if (e.retryable()) {
          throw e;
        }
        LOG.debug(
            "Cannot set the attributes of {}; it keeps those that the store assigned",
            paths.get(i),
            e);
      }
    }
    return look.done(statuses);
  }

  private static Finding makeRest(
      IntentResolver.Look look, Map<Long, UfsStatus> statuses, int made) {
    List<String> paths = look.intent().getStorePathsList();
    // The intent names neither the caller's groups nor whether the caller is a superuser. So a
    // directory that the store does not give to its owner is kept.
    Caller caller = new Caller(look.created().get(made).getOwner(), List.of(), false, "internal");
    DirectoryMaker maker =
        new DirectoryMaker(look.store(), look.intent().getMountId(), new HashSet<>(), caller);
    try {
      OpenIntent.Marker marker = look.intent().getMarker();
      if (marker != OpenIntent.Marker.NO_MARKER) {
        int last = paths.size() - 1;
        look.store()
            .createMarker(
                paths.get(last),
                look.created().get(last).getId(),
                marker == OpenIntent.Marker.LASTING_MARKER);
        return look.done(statuses);
      }
      for (int i = made; i < paths.size(); i++) {
        InodeBody body = look.created().get(i);
        // A store with batches creates all directories but the first concurrently.
        Optional<UfsStatus> there =
            look.store().raw().supportsBatches()
                ? look.store().status(paths.get(i)).orThrow().filter(UfsStatus::isDirectory)
                : Optional.empty();
        // The planned mode already follows the default ACL.
        RequestedMode mode = new RequestedMode(body.getMode(), body.getMode());
        statuses.put(
            body.getId(), there.isPresent() ? there.get() : maker.make(paths.get(i), body, mode));
      }
      return look.owners() ? giveAway(look, statuses) : look.done(statuses);
    } catch (UfsException e) {
      return look.refused(e);
    }
  }
}
