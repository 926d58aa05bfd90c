package io.cadastre.stores.events;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.LoadOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountChanges;
import io.cadastre.client.MountOptions;
import io.cadastre.core.api.proto.MountEvents;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.backup.Progress;
import io.cadastre.journal.tools.JournalBackup;
import io.cadastre.journal.tools.JournalRestore;
import io.cadastre.server.badinput.Said;
import io.cadastre.server.badinput.Shell;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.stores.S3StoreFixture;
import io.cadastre.ufs.s3.QueueServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Changes of a bucket that its notifications tell of are seen, though nothing is compared. */
class S3EventsTest {
  private static final String QUEUE = "s3.events.queue";
  private static final String SECRET = "s3.events.secret";
  private static final String COMPARE_INTERVAL = "cadastre.master.ufs.events.compare.interval";

  @Test
  void whatOthersDoInABucketIsSeen(@TempDir Path directory) throws Exception {
    try (QueueServer queues = new QueueServer();
        S3StoreFixture bucket = new S3StoreFixture(directory.resolve("secrets"));
        TestMaster master = TestMaster.in(directory.resolve("master"))) {
      String queue = queues.make("events");
      bucket.write("d/e/only", 1);
      bucket.write("d/stays", 1);
      master.start();
      MetadataClient client = master.client();
      Map<String, String> options = new HashMap<>(bucket.options());
      options.put("s3.events.queue", queue + "-typo");
      assertThatThrownBy(
              () -> client.mount("/m", bucket.uri(), MountOptions.DEFAULT.withProperties(options)))
          .isInstanceOfSatisfying(
              MetadataException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.NOT_FOUND))
          .hasMessageContaining("There is no queue " + queue + "-typo");
      assertThat(client.exists("/m").value()).isFalse();
      options.put("s3.events.queue", queue);
      client.mount("/m", bucket.uri(), MountOptions.DEFAULT.withProperties(options));
      client.loadMetadata("/m", LoadOptions.DEFAULT.withRecursive(true), progress -> {});
      bucket.write("d/new file", 1);
      queues.send(queue, bucket.notification("ObjectCreated:Put", "d/new+file"));
      await().until(() -> client.exists("/m/d/new file").value());
      bucket.remove("d/e/only");
      queues.send(queue, bucket.notification("ObjectRemoved:Delete", "d/e/only"));
      // It was there only as long as something was in it.
      await().until(() -> !client.exists("/m/d/e").value());
      assertThat(client.exists("/m/d/stays").value()).isTrue();
      await().until(() -> queues.messages(queue) == 0);
    }
  }

  /** Shuffled, one in ten twice, and the master starts anew in the middle. */
  @Test
  void whatIsToldSomehowIsSeenAndWhatIsLostIsFoundAndCounted(@TempDir Path directory) {
    int changes = 200;
    int lost = 7;
    Random random = new Random(22);
    try (QueueServer queues = new QueueServer();
        S3StoreFixture bucket = new S3StoreFixture(directory.resolve("secrets"));
        TestMaster master =
            TestMaster.in(directory.resolve("master"))
                .with(COMPARE_INTERVAL, "0")
                .with("cadastre.master.ufs.events.sample.interval", "0")) {
      List<Integer> told = new ArrayList<>();
      for (int i = 0; i < changes; i++) {
        bucket.server().write(S3StoreFixture.PREFIX + "d" + i % 9 + "/f" + i, 1);
        if (i >= lost) {
          told.add(i);
        }
      }
      master.start();
      String queue = queues.make("events");
      Map<String, String> options = new HashMap<>(bucket.options());
      options.put("s3.events.queue", queue);
      master.client().mount("/m", bucket.uri(), MountOptions.DEFAULT.withProperties(options));
      await().until(() -> events(master).getGaps() == 1);
      master
          .client()
          .loadMetadata(
              "/m", LoadOptions.DEFAULT.withRecursive(true).withForce(true), progress -> {});
      for (int i = 0; i < changes; i++) {
        bucket.server().write(S3StoreFixture.PREFIX + "d" + i % 9 + "/f" + i, 2);
      }
      Collections.shuffle(told, random);
      for (int i = 0; i < told.size(); i++) {
        String path = "d" + told.get(i) % 9 + "/f" + told.get(i);
        for (int times = i % 10 == 0 ? 2 : 1; times > 0; times--) {
          queues.send(queue, bucket.notification("ObjectCreated:Put", path));
        }
        if (i == told.size() / 2) {
          master.restart();
        }
      }
      // What was read and not journaled comes again after a while.
      await().until(() -> queues.messages(queue) == 0);
      for (int i = 0; i < changes; i++) {
        assertThat(master.client().getStatus("/m/d" + i % 9 + "/f" + i).value().getSize())
            .isEqualTo(i < lost ? 1 : 2);
      }
      assertThat(events(master).getGaps()).as(events(master).getGapReason()).isEqualTo(1);
      master.stop();
      master
          .with(COMPARE_INTERVAL, "1s")
          .with("cadastre.master.ufs.events.max.delay", "2s")
          .start();
      // Each change counts once its own event is overdue.
      await().until(() -> events(master).getMissed() >= lost);
      await().until(() -> master.client().getStatus("/m/d0/f0").value().getSize() == 2);
      assertThat(events(master).getMissed()).isEqualTo(lost);
    }
  }

  @Test
  void aCopyLeavesTheQueueToItsOriginalAndATakeOverKeepsIt(@TempDir Path directory)
      throws Exception {
    try (QueueServer queues = new QueueServer();
        S3StoreFixture bucket = new S3StoreFixture(directory.resolve("secrets"))) {
      String queue = queues.make("events");
      bucket.write("f", 1);
      Map<String, String> options = new HashMap<>(bucket.options());
      options.put(QUEUE, queue);
      try (TestMaster original = TestMaster.in(directory.resolve("original")).start()) {
        MetadataClient client = original.client();
        client.mount("/m", bucket.uri(), MountOptions.DEFAULT.withProperties(options));
        client.loadMetadata("/m", LoadOptions.DEFAULT, progress -> {});
      }
      JournalBackup.make(
          directory.resolve("original/data"), directory.resolve("backups"), "test", Progress.NONE);

      try (TestMaster copy = restored(directory, "copy", false)) {
        Said said =
            new Shell(directory, copy.address()).run("fs", "update-mount", "--activate", "/m");
        assertThat(said.succeeds().err()).contains("/m does not read the event queue");
        assertThat(optionOf(copy, QUEUE)).isEmpty();
      }
      try (TestMaster copy = restored(directory, "told", false)) {
        String own = queues.make("own");
        copy.client().updateMount("/m", MountChanges.NONE.withSet(Map.of(QUEUE, own)));
        copy.client().updateMount("/m", MountChanges.NONE.withActivate(true));
        assertThat(optionOf(copy, QUEUE)).containsExactly(own);
      }
      // The lost cluster consumed the message about this change after its backup.
      bucket.write("f", 2);
      try (TestMaster successor = restored(directory, "successor", true)) {
        MetadataClient client = successor.client();
        assertThat(client.getStatus("/m/f").value().getSize()).isEqualTo(2);
        queues.send(queue, bucket.notification("ObjectCreated:Put", "f"));
        await().until(() -> queues.messages(queue) == 0);
      }
    }
  }

  @Test
  void aCloneHasNoWebhookUntilItGetsOneUnderAnotherName(@TempDir Path directory) throws Exception {
    try (S3StoreFixture bucket = new S3StoreFixture(directory.resolve("secrets"))) {
      Path secret = Files.writeString(directory.resolve("secret"), "0123456789abcdef");
      String[] addWebhook = {"fs", "update-mount", "/m", "--option", SECRET + "=file:" + secret};
      bucket.write("f", 1);
      String originalName;
      try (TestMaster original = TestMaster.in(directory.resolve("original")).start()) {
        original
            .client()
            .mount("/m", bucket.uri(), MountOptions.DEFAULT.withProperties(bucket.options()));
        originalName = targetName(new Shell(directory, original.address()).run(addWebhook));
      }
      JournalBackup.make(
          directory.resolve("original/data"), directory.resolve("backups"), "test", Progress.NONE);

      try (TestMaster copy = restored(directory, "copy", false)) {
        Said said =
            new Shell(directory, copy.address()).run("fs", "update-mount", "--activate", "/m");
        assertThat(said.succeeds().err()).contains("/m has no webhook");
        assertThat(optionOf(copy, SECRET)).isEmpty();
      }
      try (TestMaster copy = restored(directory, "own", false)) {
        assertThat(targetName(new Shell(directory, copy.address()).run(addWebhook)))
            .isNotEqualTo(originalName);
        copy.client().updateMount("/m", MountChanges.NONE.withActivate(true));
        assertThat(optionOf(copy, SECRET)).hasSize(1);
      }
    }
  }

  private static String targetName(Said said) {
    Matcher name = Pattern.compile("notify_webhook:(\\w+) ").matcher(said.succeeds().err());
    assertThat(name.find()).as(said.err()).isTrue();
    return name.group(1);
  }

  private static TestMaster restored(Path directory, String name, boolean takeOver)
      throws InterruptedException {
    JournalRestore restore = new JournalRestore(directory.resolve("backups"), Progress.NONE);
    Path storage = directory.resolve(name).resolve("data");
    restore.restore(restore.preview("", new JournalRestore.Target(storage, "m1", null, takeOver)));
    return TestMaster.in(directory.resolve(name)).start();
  }

  private static List<String> optionOf(TestMaster master, String name) {
    return master.client().listMounts().value().getMounts(0).getOptionsList().stream()
        .filter(option -> option.getName().equals(name))
        .map(option -> option.getValue())
        .toList();
  }

  private static MountEvents events(TestMaster master) {
    return master.client().listMounts().value().getMounts(0).getEvents();
  }
}
