package io.cadastre.server.cluster.fitness;

import io.cadastre.core.config.FitnessCheck;
import io.cadastre.journal.raft.FatalHandler;
import io.cadastre.journal.raft.JournalMember;
import io.cadastre.journal.raft.storage.StorageDirectory;
import io.cadastre.server.cluster.fitness.Probe.Outcome;
import io.cadastre.server.cluster.quorum.DiskWatch;
import io.cadastre.server.cluster.quorum.MasterRole;
import io.cadastre.server.transaction.Leadership;
import java.io.FileInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;

/** The checks of this master's own volumes and threads. Each method is one attempt of a probe. */
final class OwnChecks implements AutoCloseable {
  private final JournalMember journal;
  private final MasterRole role;
  private final DiskWatch disk;
  private final StorageDirectory storage;
  private final Fitness.Audit audit;
  private final Canary applier;
  private final List<Canary> workers;
  private final List<ScratchFile> volumes = new CopyOnWriteArrayList<>();
  private final Optional<ScratchFile> auditVolume;
  private final OwnFiles files;
  private final FatalHandler fatal;
  private volatile boolean auditVolumeWorked;

  /** The consecutive attempts that have missed a file. */
  private final AtomicInteger misses = new AtomicInteger();

  OwnChecks(Fitness.Parts parts, FatalHandler fatal) {
    this.fatal = fatal;
    files = new OwnFiles(parts.storage(), parts.groupId());
    journal = parts.journal();
    role = parts.role();
    disk = parts.disk();
    storage = parts.storage();
    audit = parts.audit();
    applier = new Canary(journal.engine()::afterAll, journal::appliedRaftIndex);
    workers =
        parts.workers().stream().map(pool -> new Canary(pool.threads(), pool.progress())).toList();
    auditVolume = audit.directory().map(directory -> new ScratchFile(directory, false));
  }

  List<Probe> probes(Rules rules, Pauses pauses, VolumeSpeed speed, Probe.Attempt clock) {
    BiFunction<FitnessCheck, Probe.Attempt, Probe> probe =
        (check, attempt) -> new Probe(check, "", rules, pauses, attempt);
    return List.of(
        probe.apply(FitnessCheck.VOLUME, () -> volume(speed)),
        probe.apply(FitnessCheck.DISK_SPACE, this::diskSpace),
        probe.apply(FitnessCheck.APPLIER, this::applier),
        probe.apply(FitnessCheck.WORKERS, this::workers),
        probe.apply(FitnessCheck.COMMITS, this::commits),
        probe.apply(FitnessCheck.DESCRIPTORS, OwnChecks::descriptors),
        probe.apply(FitnessCheck.AUDIT, this::audit),
        probe.apply(FitnessCheck.CLOCK, clock));
  }

  private Outcome volume(VolumeSpeed speed) throws IOException {
    speed.begin(System.nanoTime());
    try {
      return writeToVolumes();
    } finally {
      speed.end(System.nanoTime());
    }
  }

  /** The Raft log may have a volume of its own. */
  private Outcome writeToVolumes() throws IOException {
    Optional<Path> lost = files.lost();
    // An update that replaces a file need not be atomic, so one miss proves nothing.
    if (lost.isPresent() && misses.incrementAndGet() == 2) {
      fatal.halt(
          "Its storage has lost the file "
              + lost.get()
              + ", so its writes would not survive a restart. See \"Lost disk\" in"
              + " docs/operating/recovery.md",
          null);
    }
    if (lost.isPresent()) {
      return Outcome.failed("a file of its storage is missing");
    }
    misses.set(0);
    if (volumes.isEmpty()) {
      if (Files.isDirectory(storage.raft())
          && !Files.getFileStore(storage.raft()).equals(Files.getFileStore(storage.path()))) {
        volumes.add(new ScratchFile(storage.raft(), true));
      }
      volumes.add(new ScratchFile(storage.path(), true));
    }
    for (ScratchFile volume : volumes) {
      volume.write();
    }
    return Outcome.PASSED;
  }

  /** The voters' disks fill together, so one that is just above the minimum is no better. */
  private Outcome diskSpace() {
    long free = disk.freeNow();
    if (disk.isLow() || free < disk.min()) {
      return Outcome.failed(free + " bytes free");
    }
    return free - disk.min() < disk.min() / 10 ? Outcome.UNKNOWN : Outcome.PASSED;
  }

  /**
   * A follower applies only what the leader has applied, so it idles while compactions stall the
   * leader. If it has a backlog too, it would stall alike.
   */
  private Outcome applier() throws InterruptedException {
    applier.await();
    // Raft's own thread passes the entries to the applier, and can hang too.
    Canary.awaitProgress(this::hasEntriesToApply, journal::appliedRaftIndex);
    return journal.isStoreBehind() ? Outcome.UNKNOWN : Outcome.PASSED;
  }

  private boolean hasEntriesToApply() {
    return journal.committedRaftIndex() > journal.appliedRaftIndex();
  }

  private Outcome workers() throws InterruptedException {
    for (Canary pool : workers) {
      pool.await();
    }
    return Outcome.PASSED;
  }

  /**
   * Ratis deposes a leader that gets no responses, but not one that gets responses and commits
   * nothing. In Ratis 3.3.0, a restarted log appender no longer counts for commits, and only a new
   * term repairs that.
   */
  private Outcome commits() throws InterruptedException {
    Canary.awaitProgress(this::waitsForCommit, journal::committedRaftIndex);
    return Outcome.PASSED;
  }

  /** A new leader waits for the first entry of its term. */
  private boolean waitsForCommit() {
    Leadership leadership = role.current();
    return Fitness.raftTerm(journal) != 0
        && !hasEntriesToApply()
        && (leadership == null || leadership.writer().entriesInFlight() > 0);
  }

  private static Outcome descriptors() throws IOException {
    new FileInputStream("/dev/null").close();
    return Outcome.PASSED;
  }

  /** An idle master writes no audit lines, so the volume gets a write of its own. */
  private Outcome audit() throws IOException, InterruptedException {
    if (auditVolume.isPresent()) {
      try {
        auditVolume.get().write();
        auditVolumeWorked = true;
      } catch (IOException e) {
        // The directory need not allow new files, as with /dev/stdout.
        if (auditVolumeWorked) {
          throw e;
        }
      }
      if (auditVolumeWorked && audit.directory().get().toFile().getUsableSpace() == 0) {
        return Outcome.failed("its volume is full");
      }
    }
    Canary.awaitProgress(audit.isWaiting(), audit.progress());
    return audit.failure().get().map(Outcome::failed).orElse(Outcome.PASSED);
  }

  /** Can block while a volume hangs. */
  @Override
  public void close() throws IOException {
    for (ScratchFile volume : volumes) {
      volume.close();
    }
    if (auditVolume.isPresent()) {
      auditVolume.get().close();
    }
  }
}
