package io.cadastre.cli.journal;

import io.cadastre.cli.base.BackupTools;
import io.cadastre.cli.base.CliFailure;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.cli.base.MasterOption;
import io.cadastre.cli.format.SizeText;
import io.cadastre.client.AdminClient;
import io.cadastre.client.NodeAnswer;
import io.cadastre.core.api.ErrorInfos;
import io.cadastre.core.api.proto.BackupStatus;
import io.cadastre.core.api.proto.CheckStateResult;
import io.cadastre.core.api.proto.NodeInfo;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.json.Json;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** A backup by a running master: begins it, has the members hash the same moment, and waits. */
final class OnlineBackup {
  private static final long POLL_MILLIS = 300;
  private static final Duration MIN_OUTAGE = Duration.ofSeconds(30);

  private final AdminClient admin;
  private final Duration timeout;
  private final Consumer<String> progress;

  /** What was made, and whether a majority had the same state. */
  record Result(BackupTools.Report report, boolean confirmed) {}

  /**
   * @param timeout how long a master may take to answer
   */
  OnlineBackup(AdminClient admin, Duration timeout, Consumer<String> progress) {
    this.admin = admin;
    this.timeout = timeout;
    this.progress = progress;
  }

  /**
   * @param name of the master that writes; null for a follower
   */
  Result run(BackupTools.Place repository, String name, boolean initializes)
      throws InterruptedException {
    NodeAnswer writer = writer(name);
    admin.startBackup(writer.master(), repository.uri(), repository.options(), initializes);
    CompletableFuture<CheckStateResult> check = CompletableFuture.supplyAsync(admin::checkState);
    BackupStatus status = status(writer);
    while (status.getState().equals("WAITING") || status.getState().equals("RUNNING")) {
      if (status.getState().equals("WAITING") && check.isCompletedExceptionally()) {
        throw failure(check);
      }
      if (status.getRows() > 0 && status.getRows() == status.getExpectedRows()) {
        progress.accept(
            "saved "
                + SizeText.count(status.getRows())
                + " rows; waiting for the masters to confirm the state hash");
      } else if (status.getRows() > 0) {
        progress.accept(
            "saving at "
                + status.getNode()
                + ": "
                + SizeText.count(status.getRows())
                + " rows of about "
                + SizeText.count(Math.max(status.getRows(), status.getExpectedRows())));
      }
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
      status = status(writer);
    }
    if (status.getState().equals("FAILED")) {
      throw ErrorInfos.toException(status.getError());
    }
    if (!status.getState().equals("DONE")) {
      throw new CliFailure(
          ExitCodes.UNAVAILABLE,
          status.getNode()
              + " restarted during the backup, and the backup is not listed. Run the command"
              + " again");
    }
    return new Result(report(status), status.getConfirmedByCount() > 0);
  }

  /** Asks again for a while: the master may have been started again, or the network have failed. */
  private BackupStatus status(NodeAnswer writer) throws InterruptedException {
    Duration outage = timeout.compareTo(MIN_OUTAGE) > 0 ? timeout : MIN_OUTAGE;
    long end = System.nanoTime() + outage.toNanos();
    while (true) {
      try {
        return admin.backup(writer.master());
      } catch (MetadataException e) {
        if (e.code() != ErrorCode.UNAVAILABLE) {
          throw e;
        }
        if (System.nanoTime() - end >= 0) {
          throw new CliFailure(
              ExitCodes.UNAVAILABLE,
              writer.info().orElseThrow().getNode()
                  + " has not responded for "
                  + outage.toSeconds()
                  + " s. If it is still running, it will finish the backup; check with `cadastre"
                  + " journal backups`");
        }
        TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
      }
    }
  }

  private static RuntimeException failure(CompletableFuture<?> check) throws InterruptedException {
    try {
      check.get();
      return new IllegalStateException("the check did not fail");
    } catch (ExecutionException e) {
      return e.getCause() instanceof MetadataException cause
          ? cause
          : CliFailure.local("The backup was not started: " + e.getCause(), e.getCause());
    }
  }

  /** The one that is named; else a follower, and the leader only if there is no other. */
  private NodeAnswer writer(String name) throws InterruptedException {
    long end = System.nanoTime() + timeout.toNanos();
    // A backup needs a leader. This call waits for one as every command does, and it pays for the
    // first connections, which can take longer than the probes below wait.
    admin.quorum();
    while (true) {
      List<NodeAnswer> answers = admin.nodeInfos();
      Optional<NodeAnswer> chosen =
          answers.stream()
              .filter(answer -> answer.info().filter(info -> isFit(info, name)).isPresent())
              .min(
                  Comparator.comparing(one -> one.info().orElseThrow().getRole().equals("LEADER")));
      if (chosen.isPresent()) {
        return chosen.get();
      }
      boolean isUnknownName =
          name != null && answers.stream().allMatch(answer -> answer.info().isPresent());
      if (isUnknownName || System.nanoTime() - end >= 0) {
        throw new CliFailure(
            ExitCodes.UNAVAILABLE,
            (name == null
                    ? "No master that could write the backup is reachable: "
                    : "No master '" + name + "' answers: ")
                + MasterOption.describe(answers));
      }
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
  }

  private static boolean isFit(NodeInfo info, String name) {
    return name == null
        ? info.getRole().equals("FOLLOWER") || info.getRole().equals("LEADER")
        : info.getNode().equals(name);
  }

  private static BackupTools.Report report(BackupStatus status) {
    String confirmed =
        status.getConfirmedByCount() == 0
            ? "UNCONFIRMED: no majority of the masters has computed the state hash"
            : "CONFIRMED by " + String.join(", ", status.getConfirmedByList());
    List<String> lines =
        List.of(
            "Backup "
                + status.getId()
                + ": state index "
                + SizeText.count(status.getStateIndex())
                + ", last change "
                + Json.utc(status.getClusterMillis())
                + ", from "
                + status.getNode(),
            SizeText.count(status.getRows()) + " rows; state hash " + status.getStateHash(),
            confirmed,
            SizeText.human(status.getBytes())
                + " in "
                + SizeText.count(status.getChunks())
                + " chunks, "
                + SizeText.count(status.getNewChunks())
                + " of them new ("
                + SizeText.human(status.getNewBytes())
                + ")");
    Json json =
        Json.object()
            .put("id", status.getId())
            .put("node", status.getNode())
            .put("repository", status.getRepository())
            .put("stateIndex", status.getStateIndex())
            .time("clusterTime", status.getClusterMillis())
            .put("rows", status.getRows())
            .put("stateHash", status.getStateHash())
            .put("confirmedBy", status.getConfirmedByList())
            .put("bytes", status.getBytes())
            .put("chunks", status.getChunks())
            .put("newChunks", status.getNewChunks())
            .put("newBytes", status.getNewBytes());
    return new BackupTools.Report(lines, json);
  }
}
