package io.cadastre.stores.events;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.Answer;
import io.cadastre.client.LoadOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.client.Operation;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.api.proto.MountEvents;
import io.cadastre.core.error.MetadataException;
import io.cadastre.server.bootstrap.PlantedBug;
import io.cadastre.server.testing.MasterCluster;
import io.cadastre.stores.S3StoreFixture;
import io.cadastre.ufs.s3.QueueServer;
import io.cadastre.ufs.s3.S3Server;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three masters hear of a bucket's changes by its notifications: shuffled, one in ten twice, one in
 * a hundred lost, and in the middle of it the leader is killed. Run by `scripts/check
 * store-events`.
 */
@EnabledIfSystemProperty(named = "cadastre.proof.changes", matches = "\\d+")
class StoreEventsProof {
  private static final int CHANGES = Integer.getInteger("cadastre.proof.changes", 10_000);
  private static final int A_SECOND = 100;
  private static final int SHUFFLED = 20;
  private static final int DIRECTORIES = 50;
  private static final Duration HANG = Duration.ofMinutes(15);

  /** What was read by a leader that died comes again sooner than a quarter of it has passed. */
  private static final int COMPARED_SECONDS = 80;

  private final Random random = new Random(22);
  private final Map<String, Long> unseen = new ConcurrentHashMap<>();
  private final List<Double> seconds = Collections.synchronizedList(new ArrayList<>());
  private volatile boolean sending = true;

  private static String path(int number) {
    return "d" + number % DIRECTORIES + "/f" + number;
  }

  @Test
  void whatIsToldIsSeenAndWhatIsLostIsFound(@TempDir Path directory) throws Exception {
    Map<String, String> settings =
        Map.of(
            // The product's defaults: the election is part of what is measured.
            "cadastre.master.raft.election.timeout.min",
            "500ms",
            "cadastre.master.raft.election.timeout.max",
            "900ms",
            "cadastre.master.ufs.events.compare.interval",
            COMPARED_SECONDS + "s",
            "cadastre.master.ufs.deadline",
            "10s");
    try (QueueServer queues = new QueueServer();
        S3StoreFixture bucket = new S3StoreFixture(directory.resolve("secrets"));
        MasterCluster masters =
            new MasterCluster(directory.resolve("masters"), PlantedBug.NONE, settings);
        MetadataClient client = masters.client()) {
      for (int i = 0; i < CHANGES; i++) {
        bucket.server().write(S3StoreFixture.PREFIX + path(i), 1);
      }
      String queue = queues.make("events");
      Map<String, String> options = new HashMap<>(bucket.options());
      options.put("s3.events.queue", queue);
      client.mount("/m", bucket.uri(), MountOptions.DEFAULT.withProperties(options));
      await().atMost(HANG).until(() -> events(client).getGaps() >= 1);
      // An election breaks it off, and a busy machine may hold one.
      await()
          .atMost(HANG)
          .ignoreExceptionsMatching(e -> e instanceof MetadataException m && m.code().retryable())
          .until(() -> compareAll(client));
      Thread reader = new Thread(() -> read(client), "reader");
      reader.start();
      final int lost = change(bucket, queues, queue, masters);
      await().atMost(HANG).until(unseen::isEmpty);
      sending = false;
      reader.join();
      report();
      // The first losses that an audit finds make the mount exact, so no audit counts the others.
      await().atMost(HANG).until(() -> events(client).getMissed() > 0);
      assertThat(events(client).getState()).isEqualTo("failing");
      figure("lost", lost);
      figure("found by comparisons", events(client).getMissed());
      // On a slow host a comparison may also find a change before its notification is read.
      long late = seconds.stream().filter(taken -> taken > COMPARED_SECONDS / 5.0).count();
      assertThat(events(client).getMissed()).isLessThanOrEqualTo(lost + late);
      for (int i = 0; i < CHANGES; i++) {
        assertThat(client.getStatus("/m/" + path(i)).value().getSize()).isEqualTo(2);
      }
      await().atMost(HANG).until(() -> queues.messages(queue) == 0);
    }
  }

  /** What was only loaded stays due since the queue was first read, and is not missed. */
  private static boolean compareAll(MetadataClient client) {
    LoadOptions all = LoadOptions.DEFAULT.withRecursive(true).withForce(true);
    return client.loadMetadata("/m", all, progress -> {}).getFinished();
  }

  private static MountEvents events(MetadataClient client) {
    return client.listMounts().value().getMounts(0).getEvents();
  }

  /** Changes each object once, at an even rate; returns how many of them nobody is told of. */
  private int change(S3StoreFixture bucket, QueueServer queues, String queue, MasterCluster masters)
      throws InterruptedException {
    List<String> waiting = new ArrayList<>();
    int lost = 0;
    long begin = System.nanoTime();
    int killed = -1;
    for (int i = 0; i < CHANGES; i++) {
      bucket.server().write(S3StoreFixture.PREFIX + path(i), 2);
      if (random.nextInt(100) == 0) {
        lost++;
      } else {
        waiting.add(path(i));
      }
      if (waiting.size() >= SHUFFLED || i == CHANGES - 1) {
        Collections.shuffle(waiting, random);
        waiting.forEach(path -> send(queues, queue, path));
        waiting.clear();
      }
      if (i == CHANGES / 2) {
        killed = masters.leader();
        masters.kill(killed);
      } else if (i == CHANGES * 3 / 4) {
        masters.startAll();
      }
      long due = begin + TimeUnit.SECONDS.toNanos(i + 1) / A_SECOND;
      TimeUnit.NANOSECONDS.sleep(Math.max(0, due - System.nanoTime()));
    }
    assertThat(killed).isNotNegative();
    return lost;
  }

  private void send(QueueServer queues, String queue, String path) {
    String message =
        QueueServer.notification(
            "ObjectCreated:Put", S3Server.BUCKET, S3StoreFixture.PREFIX + path);
    unseen.put(path, System.nanoTime());
    queues.send(queue, message);
    if (random.nextInt(10) == 0) {
      queues.send(queue, message);
    }
  }

  /** Asks for what has changed until it is shown. */
  private void read(MetadataClient client) {
    while (sending) {
      Map<String, CompletableFuture<Answer<FileStatus>>> asked = new HashMap<>();
      unseen
          .keySet()
          .forEach(path ->
              asked.put(
                  path, client.submit(Operation.getStatus("/m/" + path, ReadOptions.DEFAULT))));
      asked.forEach((path, answer) -> {
        if (answer.join().value().getSize() == 2) {
          seconds.add((System.nanoTime() - unseen.remove(path)) / 1e9);
        }
      });
      // Whoever asks without a pause takes the processors from those who are asked.
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
    }
  }

  private void report() {
    double[] sorted = seconds.stream().mapToDouble(Double::doubleValue).sorted().toArray();
    figure("changes told", sorted.length);
    for (int percent : new int[] {50, 99, 100}) {
      int at = Math.min(sorted.length - 1, sorted.length * percent / 100);
      figure("p" + percent + " from the notification to the first right read, s", sorted[at]);
    }
  }

  private static void figure(String what, double value) {
    System.out.printf("FIGURE %s: %.3f%n", what, value);
  }
}
