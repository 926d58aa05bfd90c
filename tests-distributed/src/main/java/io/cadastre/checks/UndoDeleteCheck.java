package io.cadastre.checks;

import com.google.protobuf.ByteString;
import io.cadastre.bench.BenchSession;
import io.cadastre.bench.cluster.ProcessCluster;
import io.cadastre.bench.load.AsyncLoad;
import io.cadastre.bench.load.LoadResult;
import io.cadastre.bench.load.OperationSource;
import io.cadastre.bench.load.Workspace;
import io.cadastre.bench.proof.Proof;
import io.cadastre.bench.proof.Verdict;
import io.cadastre.client.AttributeChanges;
import io.cadastre.client.DeleteOptions;
import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.MetadataClient;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.api.proto.LoadTask;
import io.cadastre.journal.snapshot.Sha256;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Follows docs/operating/undo.md with the installed command, under load and with kills. */
@Command(name = "undo-delete")
public final class UndoDeleteCheck extends Proof {
  private static final String TOP = "/team/sales";
  private static final int WRITERS = 16;
  private static final Pattern DELETE =
      Pattern.compile("\"type\":\"summary\".*\"beforeIndex\":(\\d+)");

  /** Only detects a hang: the log is archived every few seconds. */
  private static final Duration ARCHIVE_TIMEOUT = Duration.ofMinutes(10);

  @Option(names = "--cadastre", required = true, description = "The installed command.")
  private Path cadastre;

  private final Path place;
  private final Path repository;
  private ProcessCluster cluster;
  private MetadataClient client;

  private UndoDeleteCheck() throws IOException {
    super("undo-delete");
    place = Files.createTempDirectory("cadastre-undo");
    repository = Files.createDirectory(place.resolve("backups"));
  }

  /** Exit code 0 if the check passes. */
  public static void main(String[] arguments) throws IOException {
    System.exit(new CommandLine(new UndoDeleteCheck()).execute(arguments));
  }

  @Override
  protected Map<String, String> configuration() {
    return Map.of("cadastre.master.backup.repository", repository.toString());
  }

  @Override
  protected void run(BenchSession session, Verdict verdict)
      throws IOException, InterruptedException {
    cluster = session.cluster();
    client = session.client();
    try {
      fill(small() ? 40_000 : 1_000_000);
      Listing before = listing();
      Workspace elsewhere = Workspace.create(client, "/team/others", WRITERS);
      AtomicBoolean writing = new AtomicBoolean(true);
      OperationSource creates = elsewhere.createFiles(Long.MAX_VALUE);
      FutureTask<LoadResult> writers =
          new FutureTask<>(() ->
              AsyncLoad.run(
                  client, () -> writing.get() ? creates.next() : null, WRITERS, 1, UNLIMITED));
      new Thread(writers, "writers").start();
      try {
        deleteAndRestore(verdict);
      } finally {
        writing.set(false);
      }
      checkWriters(writers.get(), elsewhere, verdict);
      Listing after = listing();
      verdict.claim(
          after.equals(before),
          "the listing equals the one before the delete: %s, and %s before",
          after,
          before);
    } catch (ExecutionException e) {
      throw new IllegalStateException(e);
    } finally {
      ProcessCluster.deleteTree(place);
    }
  }

  /** The files are in a backup; the changes of their attributes are only in the archived log. */
  private void fill(int files) throws IOException, InterruptedException {
    Workspace sales = Workspace.create(client, TOP, files / 3_000);
    AsyncLoad.run(client, sales.createFiles(files), 16, 100, UNLIMITED).orThrow();
    if (start("backup", repository.toString()).waitFor() != 0) {
      throw new IllegalStateException("the backup has failed");
    }
    for (int i = 0; i < 100; i++) {
      client.setAttributes(
          i % 2 == 0 ? sales.file(i) : sales.directory(i % sales.directories()),
          AttributeChanges.NONE
              .owner("user" + i)
              .mode(0700 + i % 64)
              .mtimeMillis(i)
              .xattr("user.number", ByteString.copyFromUtf8(Integer.toString(i))));
    }
    client.setPolicy(TOP, Map.of("cadastre.user.file.metadata.sync.interval", "1m"));
  }

  private void deleteAndRestore(Verdict verdict) throws IOException, InterruptedException {
    long deleted =
        client.delete(TOP, DeleteOptions.DEFAULT.withRecursive(true)).served().stateIndex();
    long found = findDelete();
    verdict.claim(found == deleted, "`journal history` finds the delete at index %d", deleted);

    long start = System.nanoTime();
    Process command = restore(found);
    try {
      LoadTask task = awaitPosition(command, 1);
      verdict.claim(
          task.getState().equals("RUNNING"),
          "the leader is killed after %,d of %,d entries",
          task.getRestore().getPosition(),
          task.getRestore().getSource().getEntries());
      cluster.restart(cluster.leader(client));
      long half = task.getRestore().getSource().getEntries() / 2;
      long reached = awaitPosition(command, half).getRestore().getPosition();
      verdict.claim(reached >= half, "the same command continues, to %,d entries", reached);
      command.destroyForcibly().waitFor();
      if (task().getState().equals("RUNNING")) {
        command = restore(found);
        verdict.claim(command.waitFor() == 0, "it is killed, and a second command resumes");
      }
    } finally {
      command.destroyForcibly();
    }
    LoadTask ended = task();
    verdict.claim(
        ended.getProgress().getCreated() == ended.getRestore().getSource().getEntries(),
        "%,d entries were each created once",
        ended.getProgress().getCreated());
    verdict.note("the restore took %.1f s, with both kills", (System.nanoTime() - start) / 1e9);
  }

  private long findDelete() throws IOException, InterruptedException {
    long end = System.nanoTime() + ARCHIVE_TIMEOUT.toNanos();
    while (System.nanoTime() - end < 0) {
      start("history", TOP, "--from", repository.toString(), "--json").waitFor();
      Matcher delete = DELETE.matcher(Files.readString(place.resolve("out")));
      if (delete.find()) {
        return Long.parseLong(delete.group(1));
      }
      TimeUnit.SECONDS.sleep(1);
    }
    throw new IllegalStateException("`journal history` does not find the delete");
  }

  private Process restore(long beforeIndex) throws IOException {
    return start(
        "restore",
        "--from=" + repository,
        "--path=" + TOP,
        "--before-index=" + beforeIndex,
        "--into=" + TOP,
        "--work-dir=" + place,
        // A slow host must not end the command during the election.
        "--timeout=5m",
        "--yes");
  }

  private Process start(String... arguments) throws IOException {
    List<String> words = new ArrayList<>(List.of(cadastre.toString(), "journal"));
    words.addAll(List.of(arguments));
    words.addAll(List.of("--masters", String.join(",", cluster.addresses())));
    return new ProcessBuilder(words)
        .redirectOutput(place.resolve("out").toFile())
        .redirectError(ProcessBuilder.Redirect.INHERIT)
        .start();
  }

  private LoadTask task() {
    return client.listTasks(0, 0).value().getTasksList().stream()
        .findFirst()
        .orElse(LoadTask.getDefaultInstance());
  }

  /** The task once it has reached this position, or once the command has ended. */
  private LoadTask awaitPosition(Process command, long position) throws InterruptedException {
    while (task().getRestore().getPosition() < position && command.isAlive()) {
      TimeUnit.MILLISECONDS.sleep(20);
    }
    return task();
  }

  private void checkWriters(LoadResult written, Workspace elsewhere, Verdict verdict) {
    long files = client.count(elsewhere.top()).value().getFiles();
    verdict.claim(
        written.errors() == 0 && files == written.operations() && files > 0,
        "the writers have %,d files, of %,d acknowledged; %d calls failed",
        files,
        written.operations(),
        written.errors());
  }

  /** A digest of the subtree's policies and entries, without inode ids and change indexes. */
  private record Listing(long entries, String digest) {}

  private Listing listing() {
    MessageDigest digest = Sha256.digest();
    AtomicLong entries = new AtomicLong();
    Consumer<FileStatus> add =
        status -> {
          entries.incrementAndGet();
          digest.update(status.toBuilder().clearId().clearChangeIndex().build().toByteArray());
        };
    digest.update(client.listPolicies(TOP).value().toByteArray());
    add.accept(client.getStatus(TOP).value());
    try (ListStream pages = client.list(TOP, ListOptions.DEFAULT.withRecursive(true))) {
      pages.forEachRemaining(page -> page.entries().forEach(add));
    }
    return new Listing(entries.get(), Sha256.hex(digest.digest()).substring(0, 16));
  }
}
