package io.cadastre.checks.soak;

import io.cadastre.client.AttributeChanges;
import io.cadastre.client.DeleteOptions;
import io.cadastre.client.DirectoryOptions;
import io.cadastre.client.FileOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.Operation;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.api.FeedStart;
import io.cadastre.core.api.proto.Done;
import io.cadastre.core.api.proto.FeedPage;
import io.cadastre.core.config.ReadFrom;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;

/**
 * What the clients of the soak do. Each activity has one thread, which calls it with the step
 * numbers 0, 1, 2 and so on. A step uses new names and removes those of an earlier step. It throws
 * if a result is wrong.
 */
final class Activities {
  private static final int NATIVE_QUEUE_FILES = 20;
  private static final int BUCKET_QUEUE_FILES = 4;
  private static final int STEPS_PER_REMOUNT = 10;
  private static final DirectoryOptions PARENTS = DirectoryOptions.DEFAULT.withParents(true);
  private static final DeleteOptions RECURSIVE = DeleteOptions.DEFAULT.withRecursive(true);

  private final Lake lake;
  private final MetadataClient client;
  private final Calls calls;
  private final BucketClient gateway;
  private final LongAdder feedChanges = new LongAdder();
  private String feedPosition = FeedStart.NOW;

  Activities(Lake lake, BucketClient gateway) {
    this.lake = lake;
    this.client = lake.client();
    this.calls = lake.calls();
    this.gateway = gateway;
  }

  Map<String, LongConsumer> byName() {
    return Map.of(
        "reads", this::read,
        "native writes", this::writeNative,
        "write-through", this::writeThrough,
        "store events", this::writeOutside,
        "gateway", this::useGateway,
        "small mounts", this::useSmallMount,
        "feed", step -> followFeed());
  }

  long feedChanges() {
    return feedChanges.sum();
  }

  private void read(long step) {
    String partition = "/" + Lake.partition(step);
    expect(
        partition, Lake.PARTITION_FILES, lake.list(client, partition, ReadOptions.DEFAULT).size());
    calls.get(() -> client.getStatus("/" + Lake.tableFile(step)));
    String absent = partition + "/absent" + step;
    expect(absent, false, calls.get(() -> client.exists(absent)).value());
    calls.get(() -> client.count("/main"));
    calls.send(() ->
        Calls.request("http://" + lake.httpAddress() + "/v1/list?path=/main/queue")
            .header("Cadastre-User", Lake.USER));
  }

  private void writeNative(long step) {
    changeNativeQueue(step, path -> Operation.createFile(path, FileOptions.DEFAULT));
    if (step > 0) {
      changeNativeQueue(step - 1, path -> Operation.delete(path, DeleteOptions.DEFAULT));
    }
    String queue = "/native/queue";
    expect(queue, NATIVE_QUEUE_FILES, lake.list(client, queue, ReadOptions.DEFAULT).size());
    String job = "/native/job" + step;
    calls.change(() -> client.createDirectory(job + "/attempt/output", PARENTS));
    calls.change(() -> client.setAttributes(job, AttributeChanges.NONE.mode(0700)));
    calls.change(() -> client.delete(job, RECURSIVE));
  }

  /** Sends the changes as one batch, and repeats those that failed one by one. */
  private void changeNativeQueue(long step, Function<String, Operation<Done>> change) {
    List<String> paths = names("/native/queue/", step, NATIVE_QUEUE_FILES);
    List<? extends CompletableFuture<?>> results =
        client.batch(paths.stream().map(change).toList());
    for (int i = 0; i < paths.size(); i++) {
      String path = paths.get(i);
      calls.finish(results.get(i), () -> client.call(change.apply(path)));
    }
  }

  private void writeThrough(long step) {
    String job = "/main/jobs/" + step;
    calls.change(() -> client.createDirectory(job + "/temporary", PARENTS));
    calls.change(() -> client.rename(job + "/temporary", job + "/output", false));
    if (step > 0) {
      calls.change(() -> client.delete("/main/jobs/" + (step - 1), RECURSIVE));
    }
  }

  /** Another program advances a queue, replaces a directory, and rewrites a file of the table. */
  private void writeOutside(long step) {
    List<String> written = transientKeys(step);
    written.add(Lake.tableFile(step));
    List<String> deleted = step > 0 ? transientKeys(step - 1) : List.of();
    written.forEach(key -> lake.bucket().put(key, size(step)));
    deleted.forEach(lake.bucket()::delete);
    lake.report(written, deleted);
    String file = "/" + Lake.tableFile(step);
    expect(file, (long) size(step), calls.get(() -> client.getStatus(file)).value().getSize());
  }

  private static List<String> transientKeys(long step) {
    List<String> keys = new ArrayList<>(names("main/queue/", step, BUCKET_QUEUE_FILES));
    keys.add("main/days/" + step + "/file");
    return keys;
  }

  private void useGateway(long step) {
    String prefix = "main/uploads/";
    gateway.put(prefix + step, size(step));
    expect(prefix + step, size(step), gateway.get(prefix + step).length());
    if (step > 0) {
      gateway.delete(prefix + (step - 1));
    }
    expect(prefix, lake.bucket().list(prefix), gateway.list(prefix));
  }

  private void useSmallMount(long step) {
    String prefix = lake.mountPrefix(step);
    if (step % STEPS_PER_REMOUNT == 0) {
      calls.change(() -> client.unmount("/" + prefix));
      lake.mountSmall(step);
    }
    lake.bucket().put(prefix + "/file", size(step));
    expect(prefix, (long) size(step), lake.list(client, "/" + prefix, Lake.SYNC).get(0).getSize());
  }

  private void followFeed() {
    FeedPage page = calls.get(this::nextFeedPage);
    feedPosition = page.getPosition();
    feedChanges.add(page.getChangesCount());
  }

  private FeedPage nextFeedPage() {
    try {
      return client.feeds().read("/main", feedPosition, 0, Duration.ofSeconds(1)).value();
    } catch (MetadataException e) {
      if (e.code() != ErrorCode.POSITION_EXPIRED) {
        throw e;
      }
      // On a slow host, a pause can outlast the feed's retention.
      return FeedPage.newBuilder().setPosition(FeedStart.NOW).build();
    }
  }

  /**
   * The fixed work whose CPU time must not grow, for a paused load. It lists the queues, through
   * which ever more files have passed. A change or a sync precedes each listing, so that no cache
   * serves it.
   */
  void probe(int repetitions) {
    MetadataClient leader = client.withReadFrom(ReadFrom.LEADER);
    for (int i = 0; i < repetitions; i++) {
      calls.change(() -> leader.createFile("/native/queue/probe"));
      lake.list(leader, "/native/queue", ReadOptions.DEFAULT);
      calls.change(() -> leader.delete("/native/queue/probe", DeleteOptions.DEFAULT));
      lake.list(leader, "/main/queue", Lake.SYNC);
      calls.get(() -> leader.count("/main"));
      gateway.list("main/uploads/");
    }
  }

  private static List<String> names(String prefix, long step, int count) {
    return IntStream.range(0, count).mapToObj(i -> prefix + step + "-" + i).toList();
  }

  /** The modulus is a prime, so that each rewrite of a file changes its size. */
  private static int size(long step) {
    return 2 + (int) (step % 1_009);
  }

  private static void expect(String subject, Object expected, Object found) {
    if (!expected.equals(found)) {
      throw new IllegalStateException(subject + ": expected " + expected + ", but found " + found);
    }
  }
}
