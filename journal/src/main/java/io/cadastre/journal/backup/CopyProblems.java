package io.cadastre.journal.backup;

import io.cadastre.core.error.IoErrors;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.List;

/** Collects the problems of a copy, so that one bad file does not stop the others. Thread-safe. */
final class CopyProblems {
  /** A damaged repository can have a problem in each of its files. */
  private static final int MAX_MESSAGES = 20;

  interface Step {
    void run() throws IOException;
  }

  private final List<String> messages = new ArrayList<>();
  private long count;
  private boolean requestFailed;

  /** Runs a step, and records its failure after the given consequence. */
  void attempt(String consequence, Step step) throws InterruptedIOException {
    try {
      step.run();
    } catch (CopyTransfer.RefusedException e) {
      add(consequence + ": " + e.getMessage());
    } catch (InterruptedIOException e) {
      throw e;
    } catch (IOException e) {
      addFailedRequest(consequence + ": " + IoErrors.text(e));
    }
  }

  synchronized void add(String message) {
    if (count++ < MAX_MESSAGES) {
      messages.add(message);
    }
  }

  private synchronized void addFailedRequest(String message) {
    requestFailed = true;
    add(message);
  }

  synchronized boolean requestFailed() {
    return requestFailed;
  }

  synchronized List<String> messages() {
    List<String> all = new ArrayList<>(messages);
    if (count > MAX_MESSAGES) {
      all.add((count - MAX_MESSAGES) + " more problems are not shown");
    }
    return all;
  }
}
