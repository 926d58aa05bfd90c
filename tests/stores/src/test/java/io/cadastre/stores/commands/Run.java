package io.cadastre.stores.commands;

import io.cadastre.server.badinput.Said;
import io.cadastre.stores.commands.Command.Route;
import io.cadastre.stores.commands.Verdict.OtherWrite;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/** The commands of one seed. Coreutils runs each of them on a fresh copy of the lake. */
final class Run {
  private static final int COMMANDS = 15;

  private final Testbed testbed;
  private final Path directory;
  private final Lake lake;
  private final Generator generator;
  private final boolean alwaysSyncs;
  private final Map<String, Integer> tally;

  /** Whether the first mount may lack a change of the store. */
  private boolean stale;

  /**
   * @param tally counts what the commands have met
   */
  Run(Testbed testbed, Path directory, long seed, boolean inBucket, Map<String, Integer> tally)
      throws IOException {
    this.testbed = testbed;
    this.directory = directory;
    this.tally = tally;
    lake = new Lake(testbed, directory.resolve("lake"), seed, inBucket);
    generator = new Generator(seed, lake);
    alwaysSyncs = seed % 2 == 0;
  }

  /** Returns a report of the first command that violates a rule. */
  Optional<String> firstFailure() throws IOException, InterruptedException {
    generator.fill();
    lake.mount(alwaysSyncs ? "0" : "1h");
    try {
      Optional<String> failure = Optional.empty();
      for (int i = 0; i < COMMANDS && failure.isEmpty(); i++) {
        changeOrSync();
        failure = runCommand();
      }
      return failure;
    } finally {
      lake.unmount();
    }
  }

  private void changeOrSync() throws IOException, InterruptedException {
    if (generator.chance(15)) {
      String path = generator.path(lake.snapshot(), Route.MOUNT, null);
      if (lake.canWrite(path)) {
        generator.write(path);
        stale = !alwaysSyncs;
      }
    } else if (stale && generator.chance(60)) {
      lake.sync();
      stale = false;
    }
  }

  private Optional<String> runCommand() throws IOException, InterruptedException {
    Snapshot before = lake.snapshot();
    Command command = generator.command(before);
    Intent intent = Intent.of(command, lake, before);
    List<String> incomplete = lake.incompleteFiles();
    Path copy = directory.resolve("copy");
    Programs.output(directory, List.of("sh", "-c", "rm -rf copy && cp -a lake copy"));
    Programs.Result coreutils = Programs.run(copy, command.inCoreutils(intent.sources()));

    List<OtherWrite> writes = new CopyOnWriteArrayList<>();
    Disturbance disturbance = generator.disturbance(otherWriter(intent, before, writes));
    testbed.disturbance = disturbance;
    Said said = testbed.shell.run(lake.words(command).toArray(String[]::new));
    Disturbance.Kind happened = disturbance.end();
    if (happened == Disturbance.Kind.INTERRUPTION) {
      testbed.awaitCalls();
    }
    lake.awaitChanges();

    Verdict verdict = new Verdict(command, intent, before, lake.snapshot(), said);
    verdict.checkConservation(writes);
    verdict.checkLeftovers(incomplete, lake.incompleteFiles());
    if (writes.isEmpty()) {
      verdict.checkRights();
      if (!stale && incomplete.isEmpty()) {
        verdict.checkAgainst(
            Snapshot.of(copy), coreutils.exit(), happened != Disturbance.Kind.NONE);
        count("compared with coreutils");
      }
    }
    count(said.exit() == 0 ? "succeeded" : "failed");
    count(happened == Disturbance.Kind.NONE ? "undisturbed" : happened.name());
    intent.differences().forEach(difference -> count(difference.name()));
    stale |= !alwaysSyncs && (bypassesFirstMount(command) || happened != Disturbance.Kind.NONE);
    if (verdict.violations.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        String.format(
            "%s%n  cadastre %s%n  %s; exit code %d: %s%n  coreutils: %s%n  before: %s",
            verdict.violations,
            String.join(" ", lake.words(command)),
            happened == Disturbance.Kind.NONE ? "undisturbed" : disturbance,
            said.exit(),
            said.err().strip(),
            coreutils,
            before.entries()));
  }

  private static boolean bypassesFirstMount(Command command) {
    return command.destination().route() != Route.MOUNT
        && command.destination().path().startsWith(Lake.STORE);
  }

  /** Replaces a source or a target in one step, as a program that publishes by a rename does. */
  private Runnable otherWriter(Intent intent, Snapshot before, List<OtherWrite> writes) {
    List<String> paths = new ArrayList<>(intent.targets());
    intent.sources().stream().filter(before::isFile).forEach(paths::add);
    String path = generator.pick(paths);
    String contents = generator.contents();
    // No condition of S3 keeps a new file and a new directory from getting one name.
    boolean mayBecomeDirectory =
        lake.isObject(path)
            && !before.isFile(path)
            && intent.sources().stream().anyMatch(before::isDirectory);
    return () -> {
      try {
        if (!mayBecomeDirectory && lake.canWrite(path)) {
          writes.add(new OtherWrite(path, contents, lake.write(path, contents)));
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    };
  }

  private void count(String what) {
    tally.merge(what, 1, Integer::sum);
  }
}
