package io.cadastre.cli.base;

import io.cadastre.client.MetadataClient;
import io.cadastre.core.error.MetadataException;
import java.util.ArrayList;
import java.util.List;

/**
 * A command that does the same with each of several things, such as paths. One that fails is
 * reported and the others go on, also if it was this machine that failed; the exit code is that of
 * the first failure. Without a leader it gives up at once.
 */
public abstract class RepeatedCommand<T> extends ClusterCommand {
  private ExitCodes first = ExitCodes.OK;
  private int number;

  /** What is done with one of them. */
  private interface Step<T> {
    ExitCodes run(T item) throws Exception;
  }

  /** All of them in their order, at least one. */
  protected abstract List<T> items(MetadataClient client);

  protected abstract ExitCodes run(MetadataClient client, T item) throws Exception;

  /**
   * Plans one item, or asks the user about it. Runs for all items before the first one is changed,
   * so that nothing was done if the user declines. An item that fails here is reported and skipped.
   */
  protected void ask(MetadataClient client, T item) throws Exception {}

  /** Asks the user about all of them together, if need be, once each was asked about. */
  protected void askAboutAll(int number) {}

  /** Called before the first one is run, with all that will be, in their order. */
  protected void begin(MetadataClient client, List<T> items) {}

  /** Called once all are done. */
  protected void finish() {}

  /** Prints a failure that does not stop the command. The first one decides the exit code. */
  protected final void report(RuntimeException failure) {
    output().flush();
    FailureReport.print(context(), spec().qualifiedName(), this, failure);
    first = first == ExitCodes.OK ? FailureReport.exitOf(failure) : first;
  }

  /** Whether there is more than one. */
  protected final boolean several() {
    return number > 1;
  }

  @Override
  protected final ExitCodes run(MetadataClient client) throws Exception {
    List<T> items = items(client);
    number = items.size();
    List<T> agreed = new ArrayList<>();
    each(
        client,
        items,
        item -> {
          ask(client, item);
          agreed.add(item);
          return ExitCodes.OK;
        });
    askAboutAll(agreed.size());
    begin(client, agreed);
    each(client, agreed, item -> run(client, item));
    finish();
    return first;
  }

  private void each(MetadataClient client, List<T> items, Step<T> step) throws Exception {
    for (T item : items) {
      ExitCodes exit;
      try {
        exit = step.run(item);
      } catch (MetadataException | CliFailure e) {
        exit = FailureReport.exitOf(e);
        boolean ofThisOne =
            e instanceof CliFailure ? exit == ExitCodes.INTERNAL : exit != ExitCodes.UNAVAILABLE;
        if (!several() || !ofThisOne || Thread.currentThread().isInterrupted()) {
          throw e;
        }
        report(explained(client, e));
      }
      first = first == ExitCodes.OK ? exit : first;
    }
  }
}
