package io.cadastre.ufs.s3;

import io.cadastre.ufs.s3.MemoryBucket.Answer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The copy requests that a {@link MemoryBucket} is working on. Each has read its source when it
 * arrived, and checks the conditions on its destination when it ends.
 */
final class BucketCopies {
  private final List<Running> running = new ArrayList<>();

  private record Running(Instant due, Supplier<Answer> write, CompletableFuture<Answer> answer) {}

  CompletableFuture<Answer> start(Instant due, Supplier<Answer> write) {
    Running copy = new Running(due, write, new CompletableFuture<>());
    running.add(copy);
    return copy.answer();
  }

  int count() {
    return running.size();
  }

  void finishDueBy(Instant time) {
    for (Running copy : List.copyOf(running)) {
      // An observer that reads the bucket may have finished this copy already.
      if (!copy.due().isAfter(time) && running.remove(copy)) {
        try {
          copy.answer().complete(copy.write().get());
        } catch (BucketError e) {
          copy.answer().complete(e.answer());
        }
      }
    }
  }
}
