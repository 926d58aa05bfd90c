package io.cadastre.ufs.spi;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Checks changes, owners and the clock in the scratch directory, and then removes it. */
public final class WriteChecks {
  /** In UTF-8 order, which differs here from that of signed bytes and of UTF-16. */
  private static final List<String> NAMES =
      List.of("a", "a-b", "a.b", "a0", "\u4e2d", "\uff5e", "\ud83d\ude00");

  private final UnderFileSystem store;
  private final CheckRun run;

  /** Null until the scratch directory exists. */
  private volatile UfsStatus scratch;

  WriteChecks(UnderFileSystem store, CheckRun run) {
    this.store = store.impersonating(run.request().user());
    this.run = run;
  }

  /** Returns the owner of the scratch directory, if it was created. */
  Optional<String> check() {
    try {
      run.checkByWriting("changes", this::changes);
      if (store.supportsOwnership() && run.request().writable()) {
        run.check("owners", this::owners);
      }
      run.checkByWriting("clock", this::clock);
    } finally {
      run.cleanUp(store.uriOf(run.scratch()), this::remove);
    }
    return Optional.ofNullable(scratch).map(UfsStatus::owner);
  }

  private Finding changes(StoreDeadline deadline) {
    try {
      scratch = store.createDirectory(run.claim(""), UfsAttributes.NONE, deadline);
    } catch (UfsException e) {
      if (e.kind() != UfsException.Kind.DENIED && e.kind() != UfsException.Kind.REFUSED) {
        throw e;
      }
      return Finding.failed(
          e.getMessage(),
          store.supportsImpersonation()
              ? "Pass --test-user with a user who may be impersonated and may write to the root"
              : "Let the mount's user write to the store's root, or mount it read-only");
    }
    Finding changed = change(store, run, deadline);
    String directory = run.claim("names");
    store.createDirectory(directory, UfsAttributes.NONE, deadline);
    for (String name : NAMES) {
      store.createFile(run.claim("names/" + name), UfsAttributes.NONE, deadline);
    }
    List<String> listed = TreeSample.Start.of(store, directory, null, deadline).names();
    return listed.equals(NAMES)
        ? changed
        : Finding.failed(
            "The new files " + NAMES + " are listed as " + listed,
            "Use a store that keeps UTF-8 names, and lists new entries immediately");
  }

  /** Makes each kind of change once, as a mount does. The scratch directory must exist. */
  public static Finding change(UnderFileSystem store, CheckRun run, StoreDeadline deadline) {
    String directory = run.claim("old");
    store.createDirectory(directory, UfsAttributes.NONE, deadline);
    String file = run.claim("old/first");
    UfsStatus created = store.createFile(file, UfsAttributes.NONE, deadline);
    store.rename(file, run.claim("old/second"), created.fingerprint(), deadline);
    String renamed = run.claim("new");
    String moved = run.claim("new/second");
    store.rename(directory, renamed, null, deadline);
    store.delete(moved, null, deadline);
    store.delete(renamed, null, deadline);
    return Finding.ok("Created, renamed and deleted a file and a directory");
  }

  private Finding owners(StoreDeadline deadline) {
    if (scratch == null) {
      List<String> warnings = store.mountWarnings(true, deadline);
      return warnings.isEmpty() ? noScratch() : Finding.warning(String.join(". ", warnings), "");
    }
    if (store.supportsImpersonation()) {
      return Finding.ok("The new directory belongs to " + scratch.owner());
    }
    String user = run.request().user();
    // Keeping the owner proves nothing. Every Unix host has these two users.
    String other =
        !user.equals(scratch.owner()) ? user : user.equals("daemon") ? "nobody" : "daemon";
    String refusal;
    try {
      UfsStatus made =
          store.createDirectory(run.claim("owned"), UfsAttributes.NONE.withOwner(other), deadline);
      if (made.owner().equals(other)) {
        return Finding.ok("Gave a new directory to " + other);
      }
      refusal = "it belongs to " + made.owner();
    } catch (UfsException e) {
      if (e.retryable()) {
        throw e;
      }
      refusal = e.getMessage();
    }
    return Finding.warning(
        "Cannot give a new directory to " + other + ", so mkdir can fail for users: " + refusal,
        store.ownerRemedy());
  }

  private Finding clock(StoreDeadline deadline) {
    if (scratch == null) {
      return noScratch();
    }
    long before = run.nowMillis();
    UfsStatus file = store.createFile(run.claim("clock"), UfsAttributes.NONE, deadline);
    return file.mtimeMillis() == 0
        ? Finding.skipped("The store reports no modification times")
        : CheckRun.compareClocks(before, file.mtimeMillis(), run.nowMillis());
  }

  private Finding noScratch() {
    return run.whyNoWrites().orElse(Finding.skipped("The check 'changes' has failed"));
  }

  /** Deletes entry by entry, so that whatever another program has put there stays. */
  private Finding remove(StoreDeadline deadline) {
    List<String> paths = new ArrayList<>(run.claimed());
    Collections.reverse(paths);
    UfsException first = null;
    for (String path : paths) {
      try {
        if (!(store.status(path, deadline) instanceof StoreLookup.Absent)) {
          store.delete(path, null, deadline);
        }
      } catch (UfsException e) {
        first = first == null && e.kind() != UfsException.Kind.ABSENT ? e : first;
      }
    }
    if (first != null) {
      throw first;
    }
    return Finding.ok("Nothing is left at " + store.uriOf(run.scratch()));
  }
}
