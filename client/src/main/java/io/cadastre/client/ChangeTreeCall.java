package io.cadastre.client;

import io.cadastre.core.api.ErrorInfos;
import io.cadastre.core.api.proto.LoadTask;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.time.Backoff;
import java.util.function.Consumer;

/** One call of {@link MetadataClient#changeTree}. Used by one thread, which it blocks. */
final class ChangeTreeCall {
  private static final Backoff POLLING = Backoff.ofMillis(10, 500);

  private final MetadataClient client;

  ChangeTreeCall(MetadataClient client) {
    this.client = client;
  }

  LoadTask run(String path, TreeChanges changes, Consumer<LoadTask> progress) {
    long id = client.startChange(path, changes).value().getTaskId();
    for (int polls = 0; ; polls++) {
      LoadTask task = state(id);
      progress.accept(task);
      if (task.hasError()) {
        throw ErrorInfos.toException(task.getError());
      }
      if (task.getEndedMillis() != 0) {
        return task;
      }
      LeaderStream.pause(POLLING.nanos(polls));
    }
  }

  private LoadTask state(long id) {
    try {
      return client.listTasks(id, 0).value().getTasks(0);
    } catch (MetadataException e) {
      throw new MetadataException(
              e.code(), "The change continues, but its progress is unavailable: " + e.getMessage())
          .with("task", id);
    }
  }
}
