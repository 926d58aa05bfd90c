package io.cadastre.server.sync.traversal;

import io.cadastre.core.error.MetadataException;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.sync.run.SyncContext;
import io.cadastre.server.sync.run.SyncTarget;
import io.cadastre.server.sync.write.DeleteSpill;
import io.cadastre.server.sync.write.SyncWriter;
import io.cadastre.server.transaction.MetadataExceptions;
import io.cadastre.ufs.spi.UfsException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * Compares directories in turn, queues their subdirectories, and marks them. Used by one thread.
 */
final class DirectoryWorker implements Crew.Worker<DirectoryWindow.Found> {
  private final SyncContext context;
  private final SyncRun run;
  private final SyncWriter writer;
  private final DeleteSpill staged;
  private final Deque<DirectorySync.Listed> listed = new ArrayDeque<>();
  // New directories, which can be compared once their creation is applied.
  private final List<NamespacePath> unborn = new ArrayList<>();
  private long settledNanos = System.nanoTime();

  DirectoryWorker(SyncContext context, SyncRun run, SyncWriter writer) {
    this.context = context;
    this.run = run;
    this.writer = writer;
    this.staged = new DeleteSpill(run.target(), context.settings());
  }

  @Override
  public void work(DirectoryWindow.Found found) throws InterruptedException {
    try (DirectoryListing listing = found.listing()) {
      compare(found.path(), listing);
    }
  }

  /** Journals the decisions, marks the finished directories, and queues the new ones. */
  @Override
  public void settle() throws InterruptedException {
    settledNanos = System.nanoTime();
    writer.finish();
    run.mark(listed);
    if (!unborn.isEmpty()) {
      unborn.forEach(run.queue()::add);
      unborn.clear();
      run.found();
    }
  }

  /** Compares one directory, and reports failures in the progress. */
  private void compare(NamespacePath path, DirectoryListing listing) throws InterruptedException {
    if (context.progress().isCancelled()) {
      run.distrust();
      return;
    }
    if (!run.isOnMount(path)) {
      // Another store was mounted there since the directory was queued.
      context.progress().skipped.increment();
      return;
    }
    if (run.skipsAllBelow(path)) {
      context.progress().skipped.increment();
      return;
    }
    if (run.skips(path)) {
      context.progress().skipped.increment();
      lookUpInvalid(path);
      if (run.isRecursive()) {
        knownDirectories(path);
      }
      return;
    }
    Optional<Long> id = run.directoryId(path);
    if (id.isEmpty() && context.how().dryRun()) {
      id = Optional.of(DirectoryPairs.NOT_THERE);
    }
    if (id.isEmpty()) {
      context.progress().skipped.increment();
      return;
    }
    try {
      if (!join(path, id.get(), listing)) {
        compareItself(path, id.get());
      }
    } catch (UfsException e) {
      // A denied directory says nothing about the others, but a failing store does.
      if (e.kind() != UfsException.Kind.DENIED) {
        run.distrust();
      }
      context.progress().fail(path.toString(), e.kind().errorCode().name(), e.getMessage());
    } catch (MetadataException e) {
      MetadataException cause = MetadataExceptions.unwrap(e);
      context.checkLeading(cause);
      run.distrust();
      context.progress().fail(path.toString(), cause.code().name(), cause.getMessage());
    }
    if (SyncRun.isToSettle(Math.max(listed.size(), unborn.size()), settledNanos)) {
      settle();
      run.journalMarks(writer);
    }
    run.found();
  }

  /** Looks up the invalid entries of a directory that need not be listed. */
  private void lookUpInvalid(NamespacePath path) throws InterruptedException {
    for (String name : run.invalidEntries(path)) {
      PathSync.Outcome now =
          new PathSync(context, writer, run.deletes()).run(run.target().at(path.child(name)));
      if (now == PathSync.Outcome.UNKNOWN) {
        run.distrust();
      }
    }
  }

  /** Joins one directory with its listing. Returns false if the store has lost or replaced it. */
  private boolean join(NamespacePath path, long id, DirectoryListing listing)
      throws InterruptedException {
    DirectorySync.Outcome outcome;
    try {
      outcome =
          new DirectorySync(context, writer, staged, run.deletes())
              .run(run.target().at(path), id, listing, new Below(path));
    } catch (UfsException e) {
      if (e.lostDirectory()) {
        return false;
      }
      throw e;
    }
    if (outcome.complete()) {
      DirectorySync.Listed done = new DirectorySync.Listed(path, id, outcome);
      if (outcome.holdsDeletes()) {
        run.markLater(done);
      } else {
        listed.add(done);
      }
    }
    return true;
  }

  /**
   * Looks up a directory whose listing found it absent. If it has to stay for a mount below it, it
   * is compared with an empty listing.
   */
  private void compareItself(NamespacePath path, long id) throws InterruptedException {
    SyncTarget directory = run.target().at(path);
    PathSync.Outcome now = new PathSync(context, writer, run.deletes()).run(directory);
    if (now == PathSync.Outcome.UNKNOWN) {
      run.distrust();
    } else if (now == PathSync.Outcome.DIRECTORY) {
      writer.returned(path, id);
    } else if (run.isKept(path)) {
      try (DirectoryListing nothing = DirectoryListing.ofNothing(context, directory)) {
        if (!join(path, id, nothing)) {
          writer.returned(path, id);
        }
      }
    }
  }

  /** Receives the subdirectories of the directory that is being compared. */
  private final class Below implements DirectorySync.Subdirectories {
    private final NamespacePath path;

    Below(NamespacePath path) {
      this.path = path;
    }

    @Override
    public void known(String name) {
      if (run.isRecursive()) {
        run.queue().add(path.child(name));
      }
    }

    @Override
    public void kept(String name) {
      known(name);
    }

    @Override
    public void made(String name) {
      if (run.isRecursive() && !context.how().knownOnly()) {
        unborn.add(path.child(name));
      }
    }

    @Override
    public void pageEnded() throws InterruptedException {
      if (unborn.size() >= 10 * SyncWriter.MAX_UNSETTLED) {
        settle();
      }
      writer.rest();
    }
  }

  private void knownDirectories(NamespacePath path) {
    Optional<Long> id = run.directoryId(path);
    if (id.isPresent()) {
      try (AppliedView view = context.leadership().view()) {
        KnownDirectories.forEach(
            view,
            id.get(),
            name -> {
              NamespacePath child = path.child(name);
              if (!view.mounts().isMountPoint(child)) {
                run.queue().add(child);
              }
            });
      }
    }
    run.found();
  }

  @Override
  public void close() {
    staged.close();
  }
}
