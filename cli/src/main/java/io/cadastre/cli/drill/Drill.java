package io.cadastre.cli.drill;

import io.cadastre.cli.base.ExitCodes;
import io.cadastre.cli.base.Output;
import io.cadastre.cli.drill.Timeline.Call;
import io.cadastre.cli.drill.Timeline.Term;
import io.cadastre.cli.format.ListingFormat;
import io.cadastre.cli.format.SizeText;
import io.cadastre.cli.format.TimeText;
import io.cadastre.cli.journal.StateCheck;
import io.cadastre.cli.quorum.ClusterHealth;
import io.cadastre.client.MetadataClient;
import io.cadastre.core.api.proto.NodeInfo;
import io.cadastre.core.api.proto.QuorumInfo;
import io.cadastre.core.api.proto.QuorumMember;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.shell.ShellWords;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Runs faults, one after the other, under a {@link Workload}. Each round waits until the cluster is
 * healthy and fit, causes the fault, waits for a new leader, looks up the mounts, undoes the fault,
 * and waits until every master serves again. The first failure ends the drill. Runs on the
 * command's thread; an interrupt ends it cleanly.
 */
final class Drill {
  private static final Duration HEALTH_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration RETURN_TIMEOUT = Duration.ofMinutes(10);
  private static final Duration REMOVAL_TIMEOUT = Duration.ofSeconds(20);

  /** A master may still report a problem for a while after the fault has ended. */
  private static final Duration FITNESS_TIMEOUT = Duration.ofMinutes(2);

  private static final long POLL_MILLIS = 100;

  /** A follower whose reads fail for this long, beside a serving leader, is down. */
  private static final long DOWN_MILLIS = 2_000;

  private static final String MEMBERS_CHANGED =
      "The members of the cluster have changed during the drill.";

  private static final Set<ExitCodes> NO_ANSWER = Set.of(ExitCodes.UNAVAILABLE, ExitCodes.UNKNOWN);

  /**
   * @param interval how long every master must have served before each fault, and after the last
   * @param timeout replaces the default of each wait
   */
  record Settings(
      int rate,
      Duration interval,
      Optional<Duration> timeout,
      Optional<Duration> maxPause,
      boolean compare) {}

  private final MetadataClient client;
  private final MetadataClient reading;
  private final Output output;
  private final Consumer<String> notes;
  private final Settings settings;
  private final DrillDirectory directory;
  private final Timeline timeline = new Timeline();
  private final Violations violations = new Violations();
  private final Workload workload;
  private final List<Round> rounds = new ArrayList<>();
  private final List<String> remaining = new ArrayList<>();

  private final List<String> warnings = new ArrayList<>();
  private final MountLookups mounts;

  /** Each member's own status, from the same check as the quorum. */
  private Fitness fitness;

  private QuorumInfo quorum;
  private String replicas = DrillResult.NOT_COMPARED;

  /** A fault that may still be in effect; otherwise null. */
  private Fault open;

  /**
   * @param client is configured with all members
   * @param reading likewise; see {@link Workload}
   */
  Drill(
      MetadataClient client,
      MetadataClient reading,
      DrillDirectory directory,
      Settings settings,
      Output output,
      Consumer<String> notes) {
    this.client = client;
    this.reading = reading;
    this.directory = directory;
    this.settings = settings;
    this.output = output;
    this.notes = notes;
    this.workload = new Workload(client, reading, timeline, violations);
    this.mounts = new MountLookups(client);
  }

  DrillResult run(QuorumInfo initial, List<Fault> faults) throws InterruptedException {
    quorum = initial;
    DrillEnded end;
    try {
      end = runRounds(faults);
    } catch (InterruptedException | RuntimeException e) {
      end = explain(e);
    }
    if (!violations.isEmpty()) {
      end = new DrillEnded(Verdict.GUARANTEE_BROKEN, violations.descriptions().get(0));
    }
    long duration = timeline.now();
    cleanUp(end.verdict);
    List<String> masters = initial.getMembersList().stream().map(QuorumMember::getNode).toList();
    return new DrillResult(
        end.verdict,
        end.getMessage(),
        initial.getClusterId(),
        masters,
        directory.path(),
        rounds,
        timeline,
        duration,
        violations,
        replicas,
        mounts.all(),
        warnings,
        remaining);
  }

  /**
   * Cleans up and rethrows a failure that says nothing about failover, such as a missing
   * permission.
   */
  private DrillEnded explain(Exception failure) throws InterruptedException {
    if (Thread.interrupted() || failure instanceof InterruptedException) {
      notes.accept("Interrupted. Ending any fault, and removing " + directory.path() + ".");
      return new DrillEnded(Verdict.INTERRUPTED, "The drill was interrupted.");
    }
    if (failure instanceof DrillEnded end) {
      return end;
    }
    if (!violations.isEmpty()
        || (failure instanceof MetadataException reported
            && NO_ANSWER.contains(ExitCodes.of(reported.code())))) {
      return new DrillEnded(Verdict.UNAVAILABLE, "A call failed: " + failure.getMessage());
    }
    cleanUp(Verdict.REFUSED);
    remaining.forEach(notes);
    throw (RuntimeException) failure;
  }

  /** Starts the load, and ends the drill unless the cluster is ready for the first fault. */
  private void prepare(Fault first) throws InterruptedException {
    requireVoters(first);
    // Before the first write, which a leader with a wrong clock would refuse.
    fitness = Fitness.ask(reading);
    requireFitness();
    directory.create();
    notes.accept(
        "Working in " + directory.path() + ", with " + settings.rate() + " changes a second.");
    workload.start(directory.path(), quorum.getMembersList(), settings.rate());
    awaitSteady(
        Collections.max(List.of(HEALTH_TIMEOUT, timeout(HEALTH_TIMEOUT))),
        Verdict.REFUSED,
        "No fault was started");
    requireFitness();
    warnings.addAll(fitness.warnings(quorum));
    Optional<String> running = directory.runningDrill(warnings::add);
    warnings.forEach(output::warn);
    running.ifPresent(other -> {
      throw new DrillEnded(
          Verdict.REFUSED,
          "No fault was started, because another drill is running in " + other + ".");
    });
    mounts.beforeFaults(ClusterHealth.leader(quorum));
  }

  private void requireFitness() {
    String obstacles = fitness.obstacles(quorum);
    if (!obstacles.isEmpty()) {
      throw new DrillEnded(Verdict.REFUSED, "No fault was started, because " + obstacles + ".");
    }
  }

  /** Also updates the quorum, because the lookups of mounts may have taken long. */
  private void awaitFitness() throws InterruptedException {
    String obstacles =
        await(
            Collections.max(List.of(HEALTH_TIMEOUT, timeout(FITNESS_TIMEOUT))),
            () -> {
              String unhealthy = unhealthy();
              return unhealthy.isEmpty() ? fitness.obstacles(quorum) : unhealthy;
            });
    if (!obstacles.isEmpty()) {
      throw new DrillEnded(
          Verdict.REFUSED, "The next fault was not started, because " + obstacles + ".");
    }
  }

  private DrillEnded runRounds(List<Fault> faults) throws InterruptedException {
    prepare(faults.get(0));
    for (int i = 0; i < faults.size(); i++) {
      awaitFitness();
      if (faults.get(i).stopsLeader()) {
        transferToPreferred();
      }
      // A leader preference may have moved leadership there already.
      if (!(faults.get(i) instanceof Fault.Transfer transfer
          && transfer.voter().equals(quorum.getLeader()))) {
        runRound(faults.get(i), "Round " + (i + 1) + " of " + faults.size() + ": ");
      }
    }
    workload.stop();
    workload.checkLastState();
    if (settings.compare() && violations.isEmpty()) {
      compareReplicas();
    }
    long pause =
        rounds.stream()
            .mapToLong(round -> Math.max(round.writePauseMillis(), round.readPauseMillis()))
            .max()
            .orElseThrow();
    return settings
        .maxPause()
        .filter(limit -> pause > limit.toMillis())
        .map(limit ->
            new DrillEnded(
                Verdict.LIMIT_EXCEEDED,
                "The guarantees held, but a call waited "
                    + TimeText.elapsed(pause)
                    + ", and --max-pause is "
                    + TimeText.elapsed(limit.toMillis())
                    + "."))
        .orElse(
            new DrillEnded(
                Verdict.PASSED,
                "The guarantees held in "
                    + rounds.size()
                    + (rounds.size() == 1 ? " failover." : " failovers.")));
  }

  /**
   * A leader transfers leadership to a preferred voter by itself. During a round, that would pass
   * for the effect of a fault that did nothing.
   */
  private void transferToPreferred() throws InterruptedException {
    NodeInfo preferred = fitness.of(quorum.getLeader()).orElseThrow();
    for (QuorumMember member : quorum.getMembersList()) {
      NodeInfo status = fitness.of(member.getNode()).orElseThrow();
      if (member.getVoter() && status.getLeaderPreference() > preferred.getLeaderPreference()) {
        preferred = status;
      }
    }
    if (!preferred.getNode().equals(quorum.getLeader())) {
      runRound(
          new Fault.Transfer(client, preferred.getNode(), notes),
          "Another voter is the preferred leader: ");
    }
  }

  private void requireVoters(Fault fault) {
    long voters = quorum.getMembersList().stream().filter(QuorumMember::getVoter).count();
    int needed = fault.stopsLeader() ? 3 : 2;
    if (voters < needed) {
      throw new DrillEnded(
          Verdict.REFUSED,
          "This fault needs at least "
              + needed
              + " voters, and the cluster has "
              + voters
              + ". Add one with `cadastre quorum add`.");
    }
    List<String> away =
        ClusterHealth.unreachable(quorum).stream().map(QuorumMember::getNode).toList();
    if (!away.isEmpty()) {
      throw new DrillEnded(
          Verdict.REFUSED,
          "No fault was started, because the leader cannot reach "
              + String.join(", ", away)
              + ". See `cadastre health`.");
    }
  }

  private void runRound(Fault fault, String title) throws InterruptedException {
    requireVoters(fault);
    // The last check of the cluster does not always end at an interrupt.
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    QuorumInfo before = quorum;
    String description = fault.describe(before.getLeader());
    notes.accept(title + description + ".");
    long began = timeline.now();
    OptionalLong returned = OptionalLong.empty();
    List<MountLookup> failed;
    timeline.faultBegan();
    try {
      open = fault;
      Term term =
          awaitFailover(
              before, fault, fault.inject(before, fitness.of(before.getLeader()).orElseThrow()));
      timeline.failoverEnded();
      notes.accept("  " + term.leader() + " is the leader of term " + term.number() + ".");
      // Before the old leader returns, because it may take leadership back.
      failed = mounts.afterFailover(rounds.size() + 1, member(term.leader()));
      fault.recover();
      open = null;
      awaitSteady(timeout(RETURN_TIMEOUT), Verdict.UNAVAILABLE, "The cluster did not recover");
      returned =
          OptionalLong.of(
              timeline.outages().stream()
                  .filter(outage -> outage.master().equals(before.getLeader()))
                  .mapToLong(outage -> Math.max(0, outage.toMillis() - began))
                  .max()
                  .orElse(0));
      notes.accept("  All masters are serving.");
    } finally {
      // The calls that still wait belong to this round's pause.
      if (returned.isEmpty()) {
        workload.abandon();
      }
      rounds.add(
          new Round(
              description,
              before.getLeader(),
              began,
              failover(before, fault),
              timeline.longestPause(Call.WRITE, began),
              timeline.longestPause(Call.READ, began),
              returned));
    }
    if (!failed.isEmpty()) {
      throw mountsFailed(failed, before.getLeader());
    }
  }

  private QuorumMember member(String name) {
    return quorum.getMembersList().stream()
        .filter(member -> member.getNode().equals(name))
        .findFirst()
        .orElseThrow(() -> new DrillEnded(Verdict.REFUSED, MEMBERS_CHANGED));
  }

  /** The drill must not leave the cluster with a leader that cannot serve a mount. */
  private DrillEnded mountsFailed(List<MountLookup> failed, String oldLeader) {
    MountLookup first = failed.get(0);
    if (quorum.getLeader().equals(first.leader())) {
      notes.accept(
          "A mount fails on "
              + first.leader()
              + ". Transferring leadership back to "
              + oldLeader
              + ".");
      try {
        client.admin().transferLeadership(oldLeader);
      } catch (MetadataException e) {
        remaining.add(
            first.leader()
                + " may still be the leader ("
                + e.getMessage()
                + "). Run: cadastre quorum transfer "
                + oldLeader);
      }
    }
    return new DrillEnded(
        Verdict.UNAVAILABLE,
        (failed.size() == 1 ? "The mount " + first.mount() : failed.size() + " mounts")
            + " worked before the drill, but not with "
            + first.leader()
            + " as the leader. Run: "
            + ShellWords.join(List.of("cadastre", "fs", "check-mount", first.mount())));
  }

  private Duration timeout(Duration usual) {
    return settings.timeout().orElse(usual);
  }

  private Optional<Term> failover(QuorumInfo before, Fault fault) {
    return timeline.terms().stream()
        .filter(term ->
            term.number() > before.getTerm()
                && !term.leader().equals(before.getLeader())
                && fault.accepts(term.leader()))
        .findFirst();
  }

  /** Waits until another master has acknowledged a change, and all callers are served again. */
  private Term awaitFailover(QuorumInfo before, Fault fault, String hint)
      throws InterruptedException {
    Duration timeout = timeout(fault.failoverTimeout());
    long began = timeline.now();
    String missing =
        await(
            timeout,
            () -> {
              if (fault instanceof Fault.Manual) {
                requireFollowers(before);
              }
              return failover(before, fault)
                      .filter(term -> workload.hasResumed(term.fromMillis()))
                      .isPresent()
                  ? ""
                  : "waiting for a new leader";
            });
    if (missing.isEmpty()) {
      return failover(before, fault).orElseThrow();
    }
    String within = " within " + TimeText.elapsed(timeout.toMillis());
    if (failover(before, fault).isPresent()
        || timeline.lastWriteMillis() < (began + timeline.now()) / 2) {
      throw new DrillEnded(Verdict.UNAVAILABLE, "The callers were not served again" + within + ".");
    }
    boolean reelected =
        timeline.terms().stream().anyMatch(term -> term.number() > before.getTerm());
    String leader =
        before.getLeader()
            + (reelected
                ? " was elected again, so keep it down for longer. "
                : " is still the leader. ");
    throw new DrillEnded(
        Verdict.NO_FAILOVER, ("No failover happened" + within + ": " + leader + hint).strip());
  }

  /**
   * Withdraws the request to stop the leader if another voter is down while the leader still
   * serves, for example because the person has stopped the wrong master.
   */
  private void requireFollowers(QuorumInfo before) {
    for (QuorumMember member : before.getMembersList()) {
      Timeline.Streak streak = timeline.streak(member.getNode()).orElseThrow();
      long down = streak.fromMillis() + DOWN_MILLIS;
      if (member.getVoter()
          && !member.getNode().equals(before.getLeader())
          && !streak.serves()
          && streak.lastMillis() > down
          && workload.hasResumed(down)
          && timeline.terms().stream().noneMatch(term -> term.number() > before.getTerm())) {
        String reason =
            member.getNode() + " is down, but the leader is " + before.getLeader() + ".";
        notes.accept("Do not stop the leader: " + reason);
        throw new DrillEnded(Verdict.REFUSED, reason);
      }
    }
  }

  /**
   * Waits until every master has served all reads for the interval. One read would not do: a leader
   * that is shutting down hands over first, and serves for a moment longer.
   */
  private void awaitSteady(Duration timeout, Verdict otherwise, String failure)
      throws InterruptedException {
    long began = timeline.now();
    String missing = await(timeout.plus(settings.interval()), () -> unsteady(began));
    if (!missing.isEmpty()) {
      throw new DrillEnded(
          otherwise,
          failure + "; after " + TimeText.elapsed(timeout.toMillis()) + ", " + missing + ".");
    }
  }

  private String unsteady(long sinceMillis) {
    List<String> missing = new ArrayList<>();
    boolean longEnough =
        workload.hasResumed(sinceMillis)
            && timeline.servedTogetherMillis(sinceMillis) >= settings.interval().toMillis();
    for (QuorumMember member : quorum.getMembersList()) {
      Optional<Timeline.Streak> streak = timeline.streak(member.getNode());
      if (streak.isEmpty() || !streak.get().serves()) {
        missing.add(
            member.getNode()
                + " serves no reads at "
                + member.getClientAddress()
                + streak.map(failed -> " (" + failed.error() + ")").orElse(""));
      }
    }
    if (!missing.isEmpty() || !longEnough) {
      return missing.isEmpty()
          ? "the masters have not served for the whole interval"
          : String.join("; ", missing);
    }
    return unhealthy();
  }

  /** Updates the quorum and the statuses. Returns their problems, or an empty text. */
  private String unhealthy() {
    Optional<QuorumInfo> current = ClusterHealth.ask(client);
    if (current.isEmpty() || current.get().getLeader().isEmpty()) {
      return ClusterHealth.NO_LEADER;
    }
    if (!addresses(current.get()).equals(addresses(quorum))) {
      throw new DrillEnded(Verdict.REFUSED, MEMBERS_CHANGED);
    }
    quorum = current.get();
    if (quorum.getConflictsCount() > 0) {
      return quorum.getConflicts(0);
    }
    fitness = Fitness.ask(reading);
    return quorum.getMembersList().stream()
        .filter(member -> fitness.of(member.getNode()).isEmpty())
        .map(member -> member.getNode() + " reports no status at " + member.getClientAddress())
        .findFirst()
        .orElseGet(() -> ClusterHealth.notServing(quorum));
  }

  private static Set<String> addresses(QuorumInfo quorum) {
    return quorum.getMembersList().stream()
        .map(QuorumMember::getRaftAddress)
        .collect(Collectors.toSet());
  }

  /** Polls until nothing is missing. Returns what is still missing at the timeout. */
  private String await(Duration timeout, Supplier<String> missing) throws InterruptedException {
    long began = timeline.now();
    while (true) {
      if (!violations.isEmpty()) {
        throw new DrillEnded(Verdict.GUARANTEE_BROKEN, "");
      }
      workload.throwFailure();
      String text = missing.get();
      long waited = timeline.now() - began;
      if (text.isEmpty() || waited >= timeout.toMillis()) {
        output.clearProgress();
        return text;
      }
      output.progress(
          SizeText.count(timeline.writes())
              + " changes, "
              + SizeText.count(timeline.reads())
              + " reads; "
              + waited / 1_000
              + " s: "
              + ListingFormat.printable(text));
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
  }

  private void compareReplicas() {
    notes.accept("Comparing the states of the masters.");
    replicas = StateCheck.run(client, output).getVerdict();
    if (replicas.equals("DIFFERENT")) {
      throw new DrillEnded(
          Verdict.GUARANTEE_BROKEN,
          "The states of the masters differ. `cadastre journal verify` shows their hashes.");
    }
    if (!replicas.equals("EQUAL")) {
      throw new DrillEnded(
          Verdict.UNAVAILABLE,
          "Not every master has reported its state hash. Run `cadastre journal verify`.");
    }
  }

  /** Waits until every master serves a read. Returns the masters that do not, or an empty text. */
  private String awaitAnswers(Duration usualTimeout) throws InterruptedException {
    long end = timeline.now() + Math.min(usualTimeout.toMillis(), timeout(usualTimeout).toMillis());
    while (true) {
      String silent =
          quorum.getMembersList().stream()
              .filter(member -> !workload.serves(member))
              .map(member -> member.getNode() + " serves no reads")
              .collect(Collectors.joining("; "));
      if (silent.isEmpty() || timeline.now() >= end) {
        output.clearProgress();
        return silent;
      }
      output.progress(silent);
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
  }

  /** Ends the fault and the load, removes the directory, and notes what remains. */
  private void cleanUp(Verdict verdict) throws InterruptedException {
    output.clearProgress();
    try {
      endFault(verdict);
    } catch (InterruptedException e) {
      // Ctrl-C interrupts only once.
      endFault(verdict);
    }
    Thread.interrupted();
    if (verdict == Verdict.GUARANTEE_BROKEN) {
      remaining.add(
          "The directory is kept as evidence. Run `cadastre debug bundle`, and then: "
              + directory.removalCommand());
    } else if (!directory.remove(REMOVAL_TIMEOUT)) {
      remaining.add("The directory could not be removed. Run: " + directory.removalCommand());
    }
  }

  private void endFault(Verdict verdict) throws InterruptedException {
    workload.abandon();
    if (open != null) {
      open.recover();
    }
    if (!rounds.isEmpty() && rounds.get(rounds.size() - 1).returnMillis().isEmpty()) {
      boolean hasWaited = verdict == Verdict.UNAVAILABLE && open == null;
      String problem = awaitAnswers(hasWaited ? Duration.ZERO : HEALTH_TIMEOUT);
      if (!problem.isEmpty()) {
        remaining.add(
            "The cluster is not healthy: "
                + problem
                + ". Undo the fault, and run `cadastre health`.");
      }
    }
  }
}
