package io.cadastre.cli.journal;

import io.cadastre.cli.base.BackupTools;
import io.cadastre.cli.base.CliContext;
import io.cadastre.cli.base.CliFailure;
import io.cadastre.cli.base.ClientFactory;
import io.cadastre.cli.base.ClusterLocator;
import io.cadastre.cli.base.Confirmation;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.cli.base.PastSubtree;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.Operation;
import io.cadastre.core.api.proto.LoadTask;
import io.cadastre.core.api.proto.RestoreSource;
import io.cadastre.core.api.proto.StartRestore;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.shell.ShellWords;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * `journal restore --path`: rebuilds the past state on this machine, and sends one subtree of it to
 * the running cluster. The cluster keeps the position, so the same command resumes on any machine.
 */
final class SubtreeRestore {
  /** Entries held at a time; each may have 64 KB of extended attributes. */
  private static final int LISTING_PAGE = 250;

  private final CliContext context;
  private final SubtreeOptions options;
  private final BackupTools.Place repository;
  private final PastSubtree past;
  private final Path scratch;
  private final RestoreReport report;

  SubtreeRestore(
      CliContext context, SubtreeOptions options, BackupTools.Place repository, PastSubtree past) {
    this.context = context;
    this.options = options;
    this.repository = repository;
    this.past = past;
    this.scratch = options.scratch(context.environment());
    this.report = new RestoreReport(context, past, options);
  }

  /** Lists what was there. Needs no cluster. */
  ExitCodes list() {
    Path copy = past.load(scratch);
    try (PastSubtree.Walk walk = walk()) {
      SubtreeSummary summary = new SubtreeSummary(walk.isInMount());
      List<PastSubtree.Entry> page = new ArrayList<>();
      for (var entry = walk.next(); entry.isPresent(); entry = walk.next()) {
        summary.add(entry.get());
        page.add(entry.get());
        if (page.size() == LISTING_PAGE) {
          report.list(page);
          page.clear();
        }
      }
      report.list(page);
      report.dryRun(summary);
    } finally {
      report.kept(copy);
    }
    return ExitCodes.OK;
  }

  /** Previews, asks, and restores. */
  ExitCodes run(boolean yes) {
    ClusterLocator locator = new ClusterLocator(context.options(), context.environment());
    try (MetadataClient client = ClientFactory.open(context, locator.locate())) {
      // Rebuilding the state takes long, so the cluster checks the request first.
      start(client, past.source(), true);
      Path copy = past.load(scratch);
      LoadTask ended;
      SubtreeSummary summary;
      try {
        summary = summarize();
        RestoreSource source = summary.addTo(past.source());
        long unfinished = start(client, source, true);
        if (!yes) {
          report.preview(
              summary, unfinished == 0 ? Optional.empty() : Optional.of(task(client, unfinished)));
        }
        Confirmation.require(context.environment(), yes, "Restore it?");
        ended = send(client, start(client, source, false), locator);
      } catch (RuntimeException e) {
        report.kept(copy);
        throw e;
      }
      report.result(ended, summary, client.listMounts().value().getMountsList());
      past.discard();
      boolean complete = ended.getProgress().getSkipped() + ended.getProgress().getFailed() == 0;
      return complete ? ExitCodes.OK : ExitCodes.PARTIAL;
    }
  }

  private PastSubtree.Walk walk() {
    try {
      return past.walk(Optional.empty());
    } catch (MetadataException e) {
      if (e.code() != ErrorCode.NOT_FOUND) {
        throw e;
      }
      throw new CliFailure(
          ExitCodes.NO,
          options.path
              + " did not exist at "
              + report.point()
              + ". `cadastre journal history PATH` shows when it did");
    }
  }

  private SubtreeSummary summarize() {
    try (PastSubtree.Walk walk = walk()) {
      SubtreeSummary summary = new SubtreeSummary(walk.isInMount());
      for (var entry = walk.next(); entry.isPresent(); entry = walk.next()) {
        summary.add(entry.get());
        report.counting(summary.entries());
      }
      return summary;
    }
  }

  /** Returns the id of the task; with {@code checkOnly}, 0 unless there is an unfinished one. */
  private long start(MetadataClient client, RestoreSource source, boolean checkOnly) {
    StartRestore request =
        StartRestore.newBuilder()
            .setPath(options.into.toString())
            .setSource(source)
            .setCheckOnly(checkOnly)
            .setOtherCluster(options.otherCluster)
            .setAgain(options.again)
            .build();
    try {
      return client.call(Operation.startRestore(request)).value().getTaskId();
    } catch (MetadataException e) {
      if (e.code() != ErrorCode.UNSUPPORTED) {
        throw e;
      }
      throw new CliFailure(
          ExitCodes.USAGE,
          "Some masters run a release that is too old to restore a subtree; upgrade all masters"
              + " first",
          e);
    }
  }

  private static LoadTask task(MetadataClient client, long id) {
    return client.listTasks(id, 0).value().getTasks(0);
  }

  private LoadTask send(MetadataClient client, long taskId, ClusterLocator locator) {
    LoadTask task = task(client, taskId);
    List<String> resume = new ArrayList<>(List.of("cadastre", "journal", "restore", "--from"));
    resume.addAll(repository.words());
    resume.addAll(List.of("--to-index", Long.toString(past.source().getStateIndex())));
    resume.addAll(options.words());
    resume.addAll(locator.repeatedOptions());
    if (context.options().user() != null) {
      resume.addAll(List.of("--user", context.options().user()));
    }
    report.started(task, ShellWords.join(resume));
    new SubtreeSender(client, task, options.skipStoreCheck, report).send(past);
    return task(client, taskId);
  }
}
