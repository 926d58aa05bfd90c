package io.cadastre.cli.tools;

import io.cadastre.cli.base.BackupTools;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.cli.base.PastSubtree;
import io.cadastre.cli.format.SizeText;
import io.cadastre.cli.format.TimeText;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.IoErrors;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.json.Json;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.core.repository.RepositoryFiles;
import io.cadastre.core.shell.ShellWords;
import io.cadastre.core.version.Build;
import io.cadastre.journal.backup.Backup;
import io.cadastre.journal.backup.BackupOrder;
import io.cadastre.journal.backup.BackupWriter;
import io.cadastre.journal.backup.DirectoryFiles;
import io.cadastre.journal.backup.EarlierFiles;
import io.cadastre.journal.backup.LogFile;
import io.cadastre.journal.backup.LogRun;
import io.cadastre.journal.backup.Manifest;
import io.cadastre.journal.backup.Pruning;
import io.cadastre.journal.backup.RecoveryWindow;
import io.cadastre.journal.backup.Repository;
import io.cadastre.journal.backup.RestorePlan;
import io.cadastre.journal.backup.RestorePoint;
import io.cadastre.journal.raft.storage.NodeIdentity;
import io.cadastre.journal.tools.JournalBackup;
import io.cadastre.journal.tools.JournalRestore;
import io.cadastre.ufs.decorate.StoreRepository;
import io.cadastre.ufs.plugin.StorePlugins;
import io.cadastre.ufs.spi.UfsException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The {@link BackupTools} over repositories in directories and stores. */
final class RepositoryTools implements BackupTools {
  /** Of each request to a store: as cadastre.master.ufs.deadline is for masters, and patient. */
  private static final Duration DEADLINE = Duration.ofSeconds(60);

  private static final String SIBLINGS_DENIED =
      "Access to the sibling folders is denied, so later epochs of the cluster were"
          + " not checked. Make sure that this folder belongs to its latest epoch.";

  static RepositoryFiles open(Place place) {
    RepositoryFiles files =
        place.uri().contains("://")
            ? StoreRepository.open(
                StorePlugins.installed(place.plugins()), place.uri(), place.options(), DEADLINE)
            : new DirectoryFiles(Path.of(place.uri()));
    return place.asOfMillis().isPresent()
        ? new EarlierFiles(files, place.asOfMillis().getAsLong())
        : files;
  }

  @Override
  public Copied copy(Place source, Place copy, CopySettings settings, Consumer<String> progress) {
    try (RepositoryFiles from = open(source);
        RepositoryFiles to = open(copy)) {
      return CopyTools.copy(from, to, settings, new ProgressText(progress));
    }
  }

  @Override
  public Report backup(Path storageDir, Place repository, Consumer<String> progress)
      throws InterruptedException {
    long start = System.nanoTime();
    JournalBackup.Made made;
    try (RepositoryFiles files = open(repository)) {
      made =
          StorageTools.local(
              "back up",
              storageDir,
              () ->
                  JournalBackup.make(storageDir, files, Build.VERSION, new ProgressText(progress)));
    }
    BackupWriter.Result result = made.backup();
    Manifest manifest = result.manifest();
    List<String> lines = new ArrayList<>(summary(manifest));
    lines.add(
        SizeText.human(manifest.bytes())
            + " in "
            + SizeText.count(manifest.chunkCount())
            + " chunks, "
            + SizeText.count(result.newChunks())
            + " of them new ("
            + SizeText.human(result.newBytes())
            + "); "
            + TimeText.elapsed((System.nanoTime() - start) / 1_000_000));
    if (result.mended() > 0) {
      lines.add(
          result.mended()
              + " damaged chunks were written again. Check the older backups: `cadastre journal"
              + " restore --verify-only`");
    }
    if (made.behind() > 0) {
      lines.add(
          "The log of this master has "
              + made.behind()
              + " more entries, which are not applied to its inode store and are not in the"
              + " backup. To include them, start and stop the master, then back up again");
    }
    Json json =
        json(manifest)
            .put("newChunks", result.newChunks())
            .put("newBytes", result.newBytes())
            .put("mendedChunks", result.mended())
            .put("entriesBehind", made.behind());
    return new Report(lines, json);
  }

  private static List<String> summary(Manifest manifest) {
    return List.of(
        "Backup "
            + manifest.id()
            + ": state index "
            + SizeText.count(manifest.source().stateIndex())
            + ", last change "
            + Json.utc(manifest.source().clusterMillis())
            + ", from "
            + manifest.source().node(),
        SizeText.count(manifest.hash().rows()) + " rows; state hash " + manifest.hash().hash());
  }

  private static Json json(Manifest manifest) {
    Manifest.Source source = manifest.source();
    return Json.object()
        .put("id", manifest.id())
        .time("created", manifest.createdMillis())
        .put("clusterId", source.clusterId())
        .put("groupId", source.groupId())
        .put("epoch", source.epoch())
        .put("node", source.node())
        .put("release", source.release())
        .put("format", manifest.format())
        .put("stateIndex", source.stateIndex())
        .time("clusterTime", source.clusterMillis())
        .put("rows", manifest.hash().rows())
        .put("stateHash", manifest.hash().hash())
        .put("bytes", manifest.bytes())
        .put("chunks", manifest.chunkCount());
  }

  @Override
  public List<Listed> list(Place repository) {
    List<Listed> all = new ArrayList<>();
    try (RepositoryFiles files = open(repository)) {
      new Repository(files).forEachWithNewBytes((backup, fresh) -> all.add(listed(backup, fresh)));
    }
    all.sort(
        Comparator.comparing((Listed backup) -> backup.cells().get(COLUMNS.indexOf("CLUSTER")))
            .thenComparing(backup -> backup.cells().get(0), BackupOrder.IDS));
    return all;
  }

  /**
   * @param fresh bytes that no earlier backup shares
   */
  private static Listed listed(Backup backup, long fresh) {
    Manifest manifest = backup.manifest();
    String state = backup.state().name();
    if (manifest == null) {
      return new Listed(
          List.of(backup.id(), "-", "-", "-", "-", "-", state, backup.clusterId()),
          backup.problem(),
          backup.state() == Backup.State.UNREADABLE,
          Json.object()
              .put("id", backup.id())
              .put("clusterId", backup.clusterId())
              .put("state", state)
              .put("problem", backup.problem()));
    }
    return new Listed(
        List.of(
            backup.id(),
            Json.utc(manifest.source().clusterMillis()),
            SizeText.count(manifest.source().stateIndex()),
            SizeText.count(manifest.hash().rows()),
            SizeText.human(manifest.bytes()),
            SizeText.human(fresh),
            state,
            backup.clusterId()),
        backup.problem(),
        false,
        json(manifest)
            .put("newBytes", fresh)
            .put("state", state)
            .putIfPresent("problem", backup.problem()));
  }

  @Override
  public Optional<String> futureDate(String backup) {
    return BackupOrder.isDatedAhead(backup, System.currentTimeMillis())
        ? Optional.of(
            "Backup "
                + backup
                + " has a date in the future. Check the clocks of this host and of the masters.")
        : Optional.empty();
  }

  @Override
  public Prune prune(Place place, Duration keep) {
    Repository repository = new Repository(open(place));
    Pruning pruning = Pruning.of(repository, keep, System.currentTimeMillis());
    return new Prune() {
      @Override
      public Report preview() {
        List<String> lines = new ArrayList<>();
        pruning.backups().forEach(backup -> lines.add("Old: " + backup.id()));
        if (!pruning.chunks().isEmpty()) {
          lines.add(
              "No longer needed: "
                  + SizeText.count(pruning.chunks().size())
                  + " chunks with "
                  + SizeText.human(pruning.bytes()));
        }
        if (!pruning.log().isEmpty()) {
          lines.add(
              "Archived log before the oldest backup: "
                  + SizeText.count(pruning.log().size())
                  + " files");
        }
        return new Report(
            lines,
            Json.object()
                .put("backups", pruning.backups().stream().map(Backup::id).toList())
                .put("chunks", pruning.chunks().size())
                .put("logFiles", pruning.log().size())
                .put("bytes", pruning.bytes())
                .put("youngChunks", pruning.youngChunks()));
      }

      @Override
      public Optional<String> spared() {
        return pruning.youngChunks() == 0
            ? Optional.empty()
            : Optional.of(
                SizeText.count(pruning.youngChunks())
                    + " unused chunks are kept until they are "
                    + Pruning.CHUNK_AGE.toHours()
                    + " hours old, because a running backup may need them.");
      }

      @Override
      public void run(Consumer<String> progress) {
        pruning.run(repository, new ProgressText(progress));
      }
    };
  }

  @Override
  public List<String> recoveryWindows(Place place) {
    try (RepositoryFiles files = open(place)) {
      return RecoveryWindow.of(new Repository(files)).stream()
          .map(window ->
              "Recovery window from "
                  + Json.utc(window.fromMillis())
                  + " to "
                  + Json.utc(window.toMillis())
                  + ", index "
                  + SizeText.count(window.fromIndex())
                  + " to "
                  + SizeText.count(window.toIndex()))
          .toList();
    }
  }

  @Override
  public ExitCodes history(
      Place repository, History history, Consumer<Report> reports, Consumer<String> progress) {
    try (RepositoryFiles files = open(repository)) {
      return new HistoryReports(repository, history, reports)
          .read(new Repository(files), new ProgressText(progress));
    }
  }

  private static RestorePoint point(Moment moment) {
    if (moment.index() != null) {
      return new RestorePoint(RestorePoint.Kind.INDEX, moment.index());
    }
    if (moment.millis() != null) {
      return new RestorePoint(RestorePoint.Kind.TIME, moment.millis());
    }
    return moment.end() ? RestorePoint.END : RestorePoint.BACKUP;
  }

  @Override
  public PastSubtree subtree(
      Place repository, Moment moment, NamespacePath path, Consumer<String> progress) {
    try (RepositoryFiles files = open(repository)) {
      RestorePlan plan = RestorePlan.find(new Repository(files), moment.backup(), point(moment));
      return new RepositorySubtree(
          repository,
          plan,
          new Report(summary(plan), json(plan)),
          path,
          new ProgressText(progress));
    }
  }

  @Override
  public Report verify(Place repository, Moment moment, Consumer<String> progress) {
    RestorePlan restorePlan;
    try (RepositoryFiles files = open(repository)) {
      restorePlan =
          new JournalRestore(files, new ProgressText(progress))
              .verify(moment.backup(), point(moment));
    }
    List<String> lines = new ArrayList<>(summary(restorePlan));
    lines.addAll(epochWarning(repository, moment, restorePlan));
    lines.addAll(gapWarning(repository, moment, restorePlan));
    lines.add("The whole backup was read and is intact.");
    return new Report(lines, json(restorePlan).put("verified", true));
  }

  @Override
  public Restore restore(
      Place repository, Moment moment, Target target, Consumer<String> progress) {
    Optional<List<Backup>> siblings =
        target.takeOver() ? siblings(repository) : Optional.of(List.of());
    List<String> caveat =
        new ArrayList<>(siblings.isPresent() ? List.of() : List.of(SIBLINGS_DENIED));
    JournalRestore restore =
        new JournalRestore(
            open(repository), siblings.orElse(List.of()), new ProgressText(progress));
    JournalRestore.Preview preview =
        StorageTools.local(
            "restore into",
            target.storageDir(),
            () ->
                restore.preview(
                    moment.backup(),
                    point(moment),
                    new JournalRestore.Target(
                        target.storageDir(), target.node(), target.groupId(), target.takeOver())));
    caveat.addAll(epochWarning(repository, moment, preview.restorePlan()));
    caveat.addAll(gapWarning(repository, moment, preview.restorePlan()));
    return new Restore() {
      @Override
      public Report preview() {
        return new Report(concat(caveat, lines(preview)), json(preview));
      }

      @Override
      public Optional<Recovery> recovery() {
        return target.takeOver()
            ? Optional.of(
                new Recovery(preview.clusterId().toString(), preview.target().groupId().toString()))
            : Optional.empty();
      }

      @Override
      public Report run() throws InterruptedException {
        JournalRestore.Restored made =
            StorageTools.local("restore into", target.storageDir(), () -> restore.restore(preview));
        return new Report(
            concat(caveat, next(repository, target, preview, made)),
            json(preview).put("restored", true));
      }
    };
  }

  @Override
  public Place folder(Place place, String groupId) {
    try (RepositoryFiles files = open(place)) {
      return files.list(groupId).isEmpty()
          ? place
          : new Place(
              place.uri().replaceFirst("/*$", "/" + groupId),
              place.options(),
              place.plugins(),
              place.asOfMillis());
    } catch (IOException e) {
      throw new MetadataException(
          ErrorCode.UNAVAILABLE, "The repository cannot be read: " + IoErrors.text(e), e);
    }
  }

  @Override
  public Rehearsal rehearse(
      Place place, String backup, Path storageDir, Consumer<String> progress) {
    RestorePlan plan;
    try (RepositoryFiles files = open(place)) {
      Repository repository = new Repository(files);
      plan = RestorePlan.find(repository, repository.find(backup).id(), RestorePoint.END);
    }
    Manifest manifest = plan.backup().manifest();
    Restore restore =
        restore(
            place,
            new Moment(manifest.id(), plan.stateIndex(), null, false),
            new Target(storageDir, "drill", null, false, List.of()),
            progress);
    return new Rehearsal(
        manifest.id(),
        manifest.source().clusterId(),
        manifest.source().groupId(),
        manifest.source().epoch(),
        manifest.hash().rows(),
        plan.entries(),
        plan.stateIndex(),
        plan.millis(),
        () -> endsAtGap(place, plan),
        restore);
  }

  private static List<String> epochWarning(Place place, Moment moment, RestorePlan plan) {
    if (!moment.backup().isEmpty()) {
      return List.of();
    }
    try (RepositoryFiles files = open(place)) {
      return new Repository(files)
          .undoneBefore(plan.backup()).stream()
              .map(undone ->
                  "Warning: a higher epoch has only earlier backups, and is not restored."
                      + " If its recovery was not undone, pass --backup "
                      + undone.id())
              .toList();
    }
  }

  private static List<String> gapWarning(Place place, Moment moment, RestorePlan plan) {
    return moment.end() && endsAtGap(place, plan)
        ? List.of(
            "Warning: the archived log has a gap after state index "
                + SizeText.count(plan.stateIndex())
                + ", so its later entries are not restored.")
        : List.of();
  }

  private static boolean endsAtGap(Place place, RestorePlan plan) {
    try (RepositoryFiles files = open(place)) {
      List<LogFile> log = new Repository(files).archive(plan.backup()).files(plan.millis());
      return LogRun.of(log, plan.end()).end() == plan.end()
          && log.stream().anyMatch(file -> file.last() > plan.end());
    } catch (IOException e) {
      throw new MetadataException(
          ErrorCode.UNAVAILABLE, "The archived log cannot be read: " + IoErrors.text(e), e);
    }
  }

  /**
   * If the place is the folder of one Raft group: the backups of the repository around it, where
   * later epochs of the cluster are. Empty if access to that repository is denied.
   */
  private static Optional<List<Backup>> siblings(Place place) {
    String uri = place.uri().replaceFirst("/+$", "");
    int slash = uri.lastIndexOf('/');
    if (!Repository.isFolder(uri.substring(slash + 1)) || uri.startsWith("://", slash - 2)) {
      return Optional.of(List.of());
    }
    Place around =
        new Place(
            uri.substring(0, slash + 1), place.options(), place.plugins(), place.asOfMillis());
    try (RepositoryFiles files = open(around)) {
      return Optional.of(new Repository(files).summaries());
    } catch (MetadataException e) {
      for (Throwable cause = e; cause != null; cause = cause.getCause()) {
        if (cause instanceof AccessDeniedException
            || (cause instanceof UfsException store && store.kind() == UfsException.Kind.DENIED)) {
          return Optional.empty();
        }
      }
      throw e;
    }
  }

  private static List<String> concat(List<String> first, List<String> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }

  private List<String> summary(RestorePlan restorePlan) {
    List<String> lines = new ArrayList<>(summary(restorePlan.backup().manifest()));
    futureDate(restorePlan.backup().id()).ifPresent(text -> lines.add("Warning: " + text));
    if (restorePlan.entries() > 0) {
      lines.add(
          "Then "
              + SizeText.count(restorePlan.entries())
              + " entries of the log, to state index "
              + SizeText.count(restorePlan.stateIndex())
              + " at "
              + Json.utc(restorePlan.millis())
              + (restorePlan.nextMillis() == 0
                  ? ""
                  : "; the next entry was written at " + Json.utc(restorePlan.nextMillis())));
    }
    return lines;
  }

  private static Json json(RestorePlan restorePlan) {
    return json(restorePlan.backup().manifest())
        .put("replayedEntries", restorePlan.entries())
        .put("restoredIndex", restorePlan.stateIndex())
        .time("restoredTime", restorePlan.millis());
  }

  private List<String> lines(JournalRestore.Preview preview) {
    List<String> lines = summary(preview.restorePlan());
    Path storage = preview.target().storage();
    preview
        .replaced()
        .ifPresent(old ->
            lines.add(
                storage
                    + " holds "
                    + old.nodeName()
                    + " of cluster "
                    + old.clusterId()
                    + (preview.replacedMillis() == 0
                        ? ""
                        : ", last changed " + Json.utc(preview.replacedMillis()))
                    + ". It is not deleted, but moved to a subdirectory replaced-TIME."));
    lines.add(
        "It becomes "
            + preview.target().node()
            + (preview.target().takeOver()
                ? " of cluster "
                    + preview.clusterId()
                    + ", whose old masters must never start again. Any change that they acknowledged"
                    + " later is lost. "
                    + RecoveryTools.GOES_ON
                : " of a new cluster, without tokens. Its mounts are inactive: it sends no requests to their"
                    + " stores until you run `cadastre fs update-mount --activate`."));
    if (!preview.revokedTokens().isEmpty()) {
      lines.add(
          "These tokens are removed, because they were or may have been revoked after that point: "
              + String.join(", ", preview.revokedTokens()));
    }
    lines.add(
        "Every master in cadastre.cluster.members starts as a voter. To have readers again, run"
            + " `cadastre quorum demote NAME` afterwards.");
    lines.add(
        "About "
            + SizeText.human(preview.neededBytes())
            + " of disk are needed; "
            + SizeText.human(preview.freeBytes())
            + " are free.");
    return lines;
  }

  private static Json json(JournalRestore.Preview preview) {
    return Json.object()
        .put("backup", json(preview.restorePlan()))
        .put("dir", preview.target().storage())
        .put("name", preview.target().node())
        .put("clusterId", preview.clusterId())
        .put("groupId", preview.target().groupId())
        .put(
            "replaces",
            preview
                .replaced()
                .map(old ->
                    Json.object()
                        .put("name", old.nodeName())
                        .put("clusterId", old.clusterId())
                        .time("lastChange", preview.replacedMillis()))
                .orElse(null))
        .put("removedTokens", List.copyOf(preview.revokedTokens()))
        .put("neededBytes", preview.neededBytes())
        .put("freeBytes", preview.freeBytes());
  }

  private static List<String> next(
      Place repository,
      Target target,
      JournalRestore.Preview preview,
      JournalRestore.Restored restored) {
    NodeIdentity made = restored.identity();
    List<String> command = new ArrayList<>(List.of("cadastre", "journal", "restore", "--from"));
    command.addAll(repository.words());
    command.addAll(List.of("--backup", preview.backup().id()));
    if (preview.restorePlan().entries() > 0) {
      command.addAll(List.of("--to-index", Long.toString(preview.restorePlan().stateIndex())));
    }
    command.addAll(
        target.takeOver() ? List.of("--take-over", "--group-id") : List.of("--cluster-id"));
    command.add(made.groupId().toString());
    command.addAll(target.clusterOptions());
    command.addAll(List.of("--dir", target.storageDir().toString(), "--name", "NAME"));
    return List.of(
        "Restored "
            + made.nodeName()
            + " of cluster "
            + made.clusterId()
            + restored.hash().map(hash -> "; the state had the hash " + hash.hash()).orElse("")
            + ".",
        "It has all changes up to state index "
            + SizeText.count(preview.restorePlan().stateIndex())
            + " at "
            + Json.utc(preview.restorePlan().millis())
            + ".",
        "Run this on each other master, as the user that runs it and with that master's" + " name:",
        "  " + ShellWords.join(command),
        "Then start them all.");
  }
}
