package io.cadastre.ufs.spi;

import java.util.Optional;

/** The checks that need only the interfaces of a store. Stateless. */
public final class CommonChecks {
  private CommonChecks() {}

  /**
   * Runs all checks of a store with directories, except for its events.
   *
   * @return the owner that the store has given the scratch directory; empty if there was none
   */
  public static Optional<String> tree(UnderFileSystem store, CheckRun run) {
    root(store, run);
    new TreeSample(store).check(run);
    return new WriteChecks(store, run).check();
  }

  /**
   * Checks that the root can be mounted, and is the one that an existing mount has recorded, or a
   * new mount would record.
   */
  public static void root(UnderFileSystem store, CheckRun run) {
    run.require(
        "root",
        deadline -> {
          store.checkMount(run.request().writable(), deadline);
          String now = store.rootIdentity(deadline);
          String mounted = run.request().rootIdentity().or(run::leadersRoot).orElse(now);
          if (!store.isSameRoot(mounted, now)) {
            if (run.leadersRoot().isPresent()) {
              return Finding.failed(
                  "The root is " + now + ", but the leader sees " + run.leadersRoot().get(),
                  "Give this master the same store as the leader");
            }
            return Finding.failed(
                "The root is " + now + ", but " + mounted + " was mounted",
                "Restore the original root or, if this is the same data, run `cadastre fs"
                    + " update-mount --accept-root`");
          }
          run.acceptRoot(now);
          return store.status("", deadline).orThrow().filter(UfsStatus::isDirectory).isPresent()
              ? Finding.ok(store.uriOf("") + " is a directory")
              : Finding.failed(store.uriOf("") + " is not a directory", "Correct the URI");
        });
  }

  /** Checks the event source that the settings configure. Consumes no event. */
  public static void events(
      UnderFileSystemFactory factory, UfsLocation location, UfsSettings settings, CheckRun run) {
    run.check(
        "events",
        deadline -> {
          Optional<StoreEvents> source = factory.openEvents(location, settings);
          if (source.isEmpty()) {
            return Finding.skipped("The mount has no event source");
          }
          try (StoreEvents events = source.get()) {
            events.check(deadline);
            return events
                .warning()
                .map(warning -> Finding.warning(events.name() + ": " + warning, ""))
                .orElse(Finding.ok(events.name() + " is ready to be read"));
          }
        });
  }
}
