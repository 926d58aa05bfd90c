package io.cadastre.server.api.top;

import io.cadastre.core.api.proto.LoadMetadataProgress;
import io.cadastre.core.api.proto.LoadTask;
import io.cadastre.core.api.proto.RunningChange;
import io.cadastre.core.api.proto.RunningWork;
import io.cadastre.core.api.proto.TaskList;
import io.cadastre.core.json.LoadJson;
import java.util.List;
import java.util.stream.Stream;

/** Presents the leader's open tasks and its changes in stores as running work. */
final class LeaderTasks {
  private static final String CANCELLING = "CANCELLING";

  private LeaderTasks() {}

  /** Leaves out foreground loads: they are running calls, and have their ids as such. */
  static List<RunningWork> running(TaskList list, String node, long nowMillis) {
    return Stream.concat(
            list.getTasksList().stream()
                .filter(task -> task.getEndedMillis() == 0 && !task.getOrigin().equals("CALL"))
                .map(task -> of(task, nowMillis)),
            list.getChangesList().stream().map(change -> of(change, nowMillis)))
        .map(work -> work.setNode(node).build())
        .toList();
  }

  private static RunningWork.Builder of(LoadTask task, long nowMillis) {
    LoadMetadataProgress progress = task.getProgress();
    return RunningWork.newBuilder()
        .setId(task.getTaskId() == 0 ? "" : Long.toString(task.getTaskId()))
        .setOperation(LoadJson.operation(task))
        .setState(task.getCancelledBy().isEmpty() ? task.getState() : CANCELLING)
        .setUser(task.getUser())
        .setPath(task.getPath())
        .setElapsedMillis(Math.max(0, nowMillis - task.getStartMillis()))
        .setEntries(
            task.hasChange() || task.hasRestore()
                ? progress.getCreated() + progress.getUpdated()
                : progress.getDirectories() + progress.getFiles());
  }

  private static RunningWork.Builder of(RunningChange change, long nowMillis) {
    return RunningWork.newBuilder()
        .setId(change.getPath())
        .setOperation(change.getDestination().isEmpty() ? "delete" : "rename")
        .setState(change.getCancelledBy().isEmpty() ? change.getPhase() : CANCELLING)
        .setUser(change.getUser())
        .setPath(change.getPath())
        .setDestination(change.getDestination())
        .setElapsedMillis(Math.max(0, nowMillis - change.getStartMillis()))
        .setEntries(change.getEntries());
  }
}
