package io.cadastre.ufs.spi;

import io.cadastre.core.path.NamespacePath;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Reads the top of a tree breadth first, and checks listings, access and ACLs on that sample. */
final class TreeSample {
  private static final int MAX_DIRECTORIES = 50;

  /** For each listing. A page may be empty, so a huge directory may show no entry. */
  private static final int MAX_PAGES = 3;

  private final UnderFileSystem store;
  private final List<String> denied = new ArrayList<>();
  private final List<String> unreadableAcls = new ArrayList<>();
  private int directories;
  private int entries;
  private int acls;

  /** The first entries of a listing, and whether they are all. */
  record Start(List<UfsStatus> entries, boolean complete) {
    static Start of(UnderFileSystem store, String path, String after, StoreDeadline deadline) {
      List<UfsStatus> entries = new ArrayList<>();
      boolean last = false;
      try (UfsListing listing = store.list(path, after, deadline)) {
        for (int pages = 0; pages < MAX_PAGES && !last; pages++) {
          UfsListing.Page page = listing.next(deadline);
          entries.addAll(page.entries());
          last = page.last();
        }
      }
      return new Start(entries, last);
    }

    List<String> names() {
      return entries.stream().map(UfsStatus::name).toList();
    }

    /** Whether the listing has got as far as this name. */
    boolean covers(String name) {
      return complete
          || (!entries.isEmpty()
              && NamespacePath.compareNames(name, entries.get(entries.size() - 1).name()) <= 0);
    }
  }

  TreeSample(UnderFileSystem store) {
    this.store = store;
  }

  void check(CheckRun run) {
    boolean listed = run.check("listing", this::walk);
    Finding noSample = Finding.skipped("The check 'listing' has failed");
    run.check("access", deadline -> listed ? access() : noSample);
    if (store.supportsOwnership()) {
      run.check("acls", deadline -> listed ? acls() : noSample);
    }
  }

  private Finding walk(StoreDeadline deadline) {
    // A slow store gets a smaller sample instead of a timeout.
    StoreDeadline enough = StoreDeadline.afterMillis(deadline.remainingMillis() / 4);
    store.status("", deadline).orThrow().ifPresent(root -> noteAcl("", root));
    Deque<String> queue = new ArrayDeque<>(List.of(""));
    for (int queued = 1; !queue.isEmpty() && (directories == 0 || !enough.expired()); ) {
      String path = queue.poll();
      try {
        Start start = Start.of(store, path, null, deadline);
        Optional<String> fault = faultOf(path, start, deadline);
        if (fault.isPresent()) {
          return Finding.failed(
              "The listing of " + store.uriOf(path) + " " + fault.get(),
              "Syncs would miss entries, so do not mount this store; report the fault");
        }
        directories++;
        entries += start.entries().size();
        for (UfsStatus entry : start.entries()) {
          String child = UfsPath.child(path, entry.name());
          noteAcl(child, entry);
          if (entry.isDirectory() && queued++ < MAX_DIRECTORIES) {
            queue.add(child);
          }
        }
      } catch (UfsException e) {
        if (path.isEmpty() || (e.kind() != UfsException.Kind.DENIED && !e.lostDirectory())) {
          throw e;
        }
        if (!e.lostDirectory()) {
          denied.add(store.uriOf(path));
        }
      }
    }
    return Finding.ok(
        "Listings are sorted and resumable (directories: "
            + directories
            + ", entries: "
            + entries
            + ")");
  }

  /** Lists again from the middle. An entry that has changed meanwhile proves nothing. */
  private Optional<String> faultOf(String path, Start start, StoreDeadline deadline) {
    List<String> names = start.names();
    for (int i = 1; i < names.size(); i++) {
      if (NamespacePath.compareNames(names.get(i - 1), names.get(i)) >= 0) {
        return Optional.of("has '" + names.get(i - 1) + "' before '" + names.get(i) + "'");
      }
    }
    if (names.size() < 2) {
      return Optional.empty();
    }
    int half = names.size() / 2;
    String after = names.get(half - 1);
    Start rest = Start.of(store, path, after, deadline);
    Set<String> found = rest.entries().stream().map(UfsStatus::name).collect(Collectors.toSet());
    return start.entries().stream()
        .skip(half)
        .filter(entry -> rest.covers(entry.name()) && !found.contains(entry.name()))
        .limit(1)
        .filter(entry -> isUnchanged(UfsPath.child(path, entry.name()), entry, deadline))
        .filter(entry -> !Start.of(store, path, after, deadline).names().contains(entry.name()))
        .map(entry -> "omits '" + entry.name() + "' if it starts after '" + after + "'")
        .findFirst();
  }

  private boolean isUnchanged(String path, UfsStatus listed, StoreDeadline deadline) {
    return store.status(path, deadline) instanceof StoreLookup.Present now
        && now.status().equals(listed);
  }

  private void noteAcl(String path, UfsStatus entry) {
    acls += entry.acl().isNone() ? 0 : 1;
    entry
        .acl()
        .unreadableReason()
        .ifPresent(reason -> unreadableAcls.add(store.uriOf(path) + ": " + reason));
  }

  private Finding access() {
    return denied.isEmpty()
        ? Finding.ok("The master can list each directory of the sample")
        : Finding.warning(
            "The master may not list " + some(denied) + ", so recursive reads above fail",
            "Let the mount's user list and search every directory that callers use");
  }

  private Finding acls() {
    return unreadableAcls.isEmpty()
        ? Finding.ok("No ACL in the sample is unreadable (entries with an ACL: " + acls + ")")
        : Finding.failed(
            "Cannot read the ACL of " + some(unreadableAcls),
            "Let the master read ACLs; until then, only owners and superusers can use these entries");
  }

  private static String some(List<String> all) {
    return all.get(0) + (all.size() == 1 ? "" : " (and " + (all.size() - 1) + " more)");
  }
}
