package io.cadastre.client;

import io.cadastre.core.api.AddressTrouble;
import io.cadastre.core.api.ClusterEpoch;
import io.cadastre.core.api.proto.NodeInfo;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.time.Backoff;
import io.cadastre.core.version.Releases;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BooleanSupplier;

/**
 * Tracks the leader, and searches for it when it is unknown. A search probes all masters
 * concurrently, so a frozen master delays no other probe. Each probe is repeated after a pause
 * until a master leads. A master's hint about the leader only decides which master is probed first.
 * Used by the I/O thread.
 *
 * <p>If several masters claim to lead, the highest epoch wins, then the highest term. A leader with
 * a lower term than an earlier leader is accepted only after every master has responded or timed
 * out. A master with a lower epoch than any reported one is never used ({@link KnownEpochs}).
 * Before a client accepts its first leader, it waits briefly for the other masters, which may
 * report a higher epoch.
 *
 * <p>A leader that is older than {@link ClientSettings#oldestRelease} fails the calls, and such a
 * follower gets no reads.
 *
 * <p>Probes long-poll, because plain polling by many clients would use so much CPU that a new
 * leader could miss its first heartbeats.
 */
final class LeaderFinder {
  static final String LEADER_ROLE = "LEADER";

  /** A silent master's probe timeout doubles this often, so that a slow connection can succeed. */
  private static final int MAX_DOUBLINGS = 2;

  /**
   * The pause between probes of an unreachable master doubles this often. Many clients may wait for
   * a starting cluster, and would otherwise use the CPU that it needs.
   */
  private static final int MAX_PAUSE_DOUBLINGS = 2;

  /**
   * The time until the user is notified of a search is counted in ticks. A tick begins when the
   * previous one has run, so the time that the I/O thread spends on its first connections, loading
   * classes and setting up TLS, is not blamed on the masters.
   */
  private static final long TICK_NANOS = 250_000_000;

  /** A normal failover is shorter. */
  private static final int TICKS_WITHOUT_LEADER = 4;

  /** A master that has not responded yet may be the leader, and merely slow to connect. */
  private static final int TICKS_OF_SILENCE = 20;

  /**
   * A master may hold a repeated probe this long, until its state changes (long polling). Plain
   * polling would use the CPU that the election needs.
   */
  private static final int WAIT_MILLIS = 400;

  /** While the client makes calls, it probes the other masters this often to detect a recovery. */
  private static final long LOOK_AROUND_NANOS = 10_000_000_000L;

  /** Masters up to this release hide their version from a caller without credentials. */
  private static final String LAST_UNREPORTED_VERSION = "0.5.0";

  /** Called on the I/O thread. */
  interface Listener {
    /**
     * @param previous the previous leader, which may be the same master; null if none was known
     */
    void onLeader(Leader leader, Leader previous);

    /** All masters have responded or timed out, and none leads. Repeated after each response. */
    void onNoLeader();

    /**
     * A probe has ended.
     *
     * @param info null if the master did not respond in time
     */
    void onAnswer(MasterChannel master, NodeInfo info, long roundTripNanos);

    /** This client must stop using the master, which belongs to another history. */
    void onExcluded(MasterChannel master);

    /**
     * None of the addresses can belong to a working master, or the leader cannot be used.
     *
     * @return whether all callers that waited for a leader got this error; if not, the search
     *     continues
     */
    default boolean onNobody(MetadataException error) {
      return false;
    }

    /** A probe has timed out. The master's connection is replaced unless it carries calls. */
    boolean mayReconnect(MasterChannel master);
  }

  /** One search, from the first probe until a leader is accepted. */
  private static final class Search {
    private final Set<MasterChannel> heard = new HashSet<>();
    private final Map<MasterChannel, AddressTrouble> troubles = new HashMap<>();
    private Leader lowerTerm;

    /** Masters that have responded or are unreachable; excludes those that timed out. */
    private final Set<MasterChannel> settled = new HashSet<>();

    /** Masters that claim to lead, while a client without a first leader waits for the others. */
    private final Map<MasterChannel, Leader> candidates = new HashMap<>();

    private final Set<MasterChannel> excluded = new HashSet<>();
    private boolean answered;
    private final long beginNanos = System.nanoTime();

    /** The time since which every probe has ended with an {@link AddressTrouble}. */
    private long hopelessNanos = System.nanoTime();

    /** Whether none of the addresses can belong to a working master. */
    private boolean isHopeless(List<MasterChannel> all) {
      return troubles.keySet().containsAll(all);
    }
  }

  private final Masters masters;
  private final ClientSettings settings;
  private final KnownEpochs epochs;
  private final IoLoop loop;
  private final Listener listener;
  private final BooleanSupplier wanted;
  private final Set<MasterChannel> asked = new HashSet<>();
  private final Map<MasterChannel, Integer> timesMute = new HashMap<>();
  private final Map<MasterChannel, Integer> timesUnreachable = new HashMap<>();
  private final Map<MasterChannel, Long> roundTrips = new HashMap<>();
  private final Map<String, String> lastWords = new ConcurrentSkipListMap<>();

  /** The epoch that each master reported last, except for masters that this client must not use. */
  private final Map<MasterChannel, ClusterEpoch> reported = new HashMap<>();

  /** The masters that are older than this client accepts, with their versions. */
  private final Map<MasterChannel, String> tooOld = new HashMap<>();

  private Leader current;

  /** The epoch of the last leader; null before the first. */
  private ClusterEpoch leaderEpoch;

  private long lookedAroundNanos = System.nanoTime();
  private Leader doubted;
  private long highestTerm;
  private Search search;
  private boolean told;

  /** Why none of the addresses can belong to a working master; null if one can. */
  private volatile MetadataException nobody;

  /**
   * @param wanted whether any caller still waits for a leader; a search ends when none does
   */
  LeaderFinder(
      Masters masters,
      ClientSettings settings,
      KnownEpochs epochs,
      IoLoop loop,
      Listener listener,
      BooleanSupplier wanted) {
    this.masters = masters;
    this.settings = settings;
    this.epochs = epochs;
    this.loop = loop;
    this.listener = listener;
    this.wanted = wanted;
  }

  /** The leader; null while none is known. */
  Leader current() {
    return current;
  }

  /** Each master's last response or error, for a caller whose wait has failed. Thread-safe. */
  String lastWords() {
    return lastWords.toString();
  }

  /** The error for a caller whose time ran out before a leader was found. Thread-safe. */
  MetadataException notFound() {
    MetadataException noMaster = nobody;
    return noMaster == null ? CallErrors.noLeader(lastWords()) : noMaster;
  }

  /** Searches until a leader is found or no longer needed. Does nothing during a search. */
  void search() {
    if (search == null) {
      search = new Search();
      nobody = null;
      masters.all().forEach(this::ask);
      tellLater(search, 1);
    }
  }

  private void tellLater(Search running, int tick) {
    if (!told) {
      loop.schedule(() -> tellIfDue(running, tick), TICK_NANOS);
    }
  }

  private void tellIfDue(Search running, int tick) {
    if (search != running || !wanted.getAsBoolean()) {
      return;
    }
    int due = running.settled.containsAll(masters.all()) ? TICKS_WITHOUT_LEADER : TICKS_OF_SILENCE;
    if (tick < due || !running.candidates.isEmpty()) {
      tellLater(running, tick + 1);
      return;
    }
    told = true;
    Duration searched = Duration.ofNanos(System.nanoTime() - running.beginNanos);
    Waiting.Listener waiting = settings.retry().waiting().listener();
    waiting.noLeaderYet(running.answered, running.isHopeless(masters.all()), searched);
  }

  /**
   * Reports that a master does not lead, or that its stream has broken.
   *
   * @param hint the leader's host:port according to that master; empty if it does not know
   */
  void lost(MasterChannel master, String hint) {
    masters.learn(hint).filter(hinted -> !hinted.equals(master)).ifPresent(this::ask);
    if (current != null && current.master().equals(master)) {
      current = null;
      doubted = null;
      search = null;
      // Callers that waited while this leader was in doubt have no failed call that would start a
      // search.
      if (wanted.getAsBoolean()) {
        search();
      }
    }
  }

  /**
   * Probes all masters, including the leader, because the leader is silent while calls wait. The
   * search ends when the leader confirms its role, or another master leads in a higher term.
   */
  void doubt() {
    if (current != null && doubted == null) {
      doubted = current;
      search = null;
      search();
    }
  }

  /** Probes one master, for a caller that needs more than the leader's identity. */
  void look(MasterChannel master) {
    ask(master);
  }

  /** A leader of an old epoch responds to every call, so nothing else would start a search. */
  void lookAroundIfDue() {
    long now = System.nanoTime();
    if (current != null && now - lookedAroundNanos >= LOOK_AROUND_NANOS) {
      lookedAroundNanos = now;
      MasterChannel leader = current.master();
      masters.all().stream().filter(master -> !master.equals(leader)).forEach(this::ask);
    }
  }

  /** Stops using all masters whose last reported epoch is now excluded. */
  void leaveExcluded() {
    for (MasterChannel master : List.copyOf(reported.keySet())) {
      ClusterEpoch epoch = reported.get(master);
      if (epoch != null && epochs.excludes(epoch)) {
        reported.remove(master);
        if (search != null) {
          search.candidates.remove(master);
          if (search.lowerTerm != null && search.lowerTerm.master().equals(master)) {
            search.lowerTerm = null;
          }
        }
        lost(master, "");
        listener.onExcluded(master);
      }
    }
  }

  private void ask(MasterChannel master) {
    ask(master, 0);
  }

  private void ask(MasterChannel master, int waitMillis) {
    if (asked.add(master)) {
      long begin = System.nanoTime();
      Backoff timeouts = Backoff.doubling(settings.probeTimeout(), MAX_DOUBLINGS);
      master.askNodeInfo(
          waitMillis,
          Duration.ofNanos(timeouts.nanos(timesMute.getOrDefault(master, 0))),
          (info, failure) -> {
            asked.remove(master);
            long took = System.nanoTime() - begin;
            if (info == null) {
              roundTrips.remove(master);
            } else if (waitMillis == 0) {
              roundTrips.put(master, took);
            }
            boolean usable = info != null && isUsable(master, ClusterEpoch.of(info));
            boolean serves = usable && isRecent(master, info.getVersion());
            listener.onAnswer(master, serves ? info : null, roundTrips.getOrDefault(master, took));
            answered(master, info, usable, failure);
          });
    }
  }

  /** Records whether a master's release is one that this client accepts. */
  private boolean isRecent(MasterChannel master, String version) {
    tooOld.remove(master);
    if (Releases.isOlder(
        version.isEmpty() ? LAST_UNREPORTED_VERSION : version, settings.oldestRelease())) {
      tooOld.put(master, version.isEmpty() ? LAST_UNREPORTED_VERSION + " or earlier" : version);
    }
    return !tooOld.containsKey(master);
  }

  /** Records the epoch that a master has reported. */
  private boolean isUsable(MasterChannel master, ClusterEpoch epoch) {
    epochs.heard(epoch);
    reported.put(master, epoch);
    leaveExcluded();
    return reported.containsKey(master);
  }

  private void answered(
      MasterChannel master, NodeInfo info, boolean usable, MetadataException failure) {
    if (search != null) {
      search.candidates.remove(master);
      search.excluded.remove(master);
    }
    if (info == null) {
      failed(master, failure);
    } else if (!usable) {
      excluded(master, info);
    } else {
      lastWords.put(master.address(), info.getRole() + " in term " + info.getTerm());
      heardFrom(master, info);
    }
    if (search != null) {
      search.heard.add(master);
      search.answered |= info != null;
      if (info != null || failure.code() != ErrorCode.DEADLINE_EXCEEDED) {
        search.settled.add(master);
      }
      if (search.settled.containsAll(masters.all())) {
        chooseFirst(search);
      }
    }
    if (search != null) {
      concludeIfAllWereHeard();
    }
    if (search != null) {
      giveUpIfHopeless(
          master,
          info == null ? AddressTrouble.of(failure, settings.tls().isPresent()) : Optional.empty());
    }
    Search running = search;
    if (running != null) {
      loop.schedule(() -> askAgain(master, running), pauseNanos(master));
    }
  }

  private void excluded(MasterChannel master, NodeInfo info) {
    ClusterEpoch epoch = ClusterEpoch.of(info);
    ClusterEpoch seen = epochs.highest(epoch);
    lastWords.put(
        master.address(),
        info.getRole() + " in " + epoch.text() + ", but this client has seen " + seen.text());
    if (search != null) {
      search.excluded.add(master);
      if (search.excluded.containsAll(masters.all())) {
        giveUp(CallErrors.onlyOtherEpochs(seen, epoch));
      }
    }
  }

  private Optional<AddressTrouble> trouble(MetadataException failure) {
    return AddressTrouble.of(failure, settings.tls().isPresent());
  }

  private void giveUpIfHopeless(MasterChannel master, Optional<AddressTrouble> trouble) {
    long now = System.nanoTime();
    if (trouble.isEmpty()) {
      search.troubles.remove(master);
      search.hopelessNanos = now;
      nobody = null;
      return;
    }
    search.troubles.put(master, trouble.get());
    if (!search.isHopeless(masters.all())) {
      return;
    }
    nobody =
        CallErrors.nobody(
            masters.all().stream()
                .map(each -> each.address() + " " + search.troubles.get(each).text())
                .toList());
    long patience = settings.retry().waiting().patience().toNanos();
    boolean lasting = search.troubles.values().stream().allMatch(AddressTrouble::lasting);
    if (lasting || (patience > 0 && now - search.hopelessNanos >= patience)) {
      giveUp(nobody);
    }
  }

  private void giveUp(MetadataException error) {
    Search ended = search;
    search = null;
    if (!listener.onNobody(error)) {
      search = ended;
    }
  }

  private long pauseNanos(MasterChannel master) {
    int failures = timesUnreachable.getOrDefault(master, 0);
    return Backoff.doubling(settings.probePause(), MAX_PAUSE_DOUBLINGS).nanos(failures - 1);
  }

  private void failed(MasterChannel master, MetadataException failure) {
    lastWords.put(
        master.address(),
        trouble(failure)
            .map(AddressTrouble::text)
            .orElse(failure.code() + ": " + failure.getMessage()));
    if (failure.code() != ErrorCode.DEADLINE_EXCEEDED) {
      timesMute.remove(master);
      timesUnreachable.merge(master, 1, Integer::sum);
      return;
    }
    timesMute.merge(master, 1, Integer::sum);
    if (listener.mayReconnect(master)) {
      master.reconnect();
    }
  }

  private void heardFrom(MasterChannel master, NodeInfo info) {
    timesMute.remove(master);
    timesUnreachable.remove(master);
    if (!info.getRole().equals(LEADER_ROLE)) {
      if (search != null) {
        masters.learn(info.getLeader()).filter(m -> !search.heard.contains(m)).ifPresent(this::ask);
      }
      return;
    }
    Leader leader = new Leader(master, info.getTerm());
    ClusterEpoch epoch = reported.get(master);
    if (current != null) {
      boolean sameCluster = epoch.clusterId().equals(leaderEpoch.clusterId());
      if (current.master().equals(master)
          || (leader.term() > current.term() && (sameCluster || search != null))) {
        accept(leader);
      }
    } else if (leaderEpoch == null && !epoch.clusterId().isEmpty()) {
      nominate(leader);
    } else if (leader.term() >= highestTerm || epoch.supersedes(leaderEpoch)) {
      accept(leader);
    } else if (search != null
        && (search.lowerTerm == null || search.lowerTerm.term() < leader.term())) {
      search.lowerTerm = leader;
    }
  }

  /** Defers the first leader until the other masters respond, for at most half a probe timeout. */
  private void nominate(Leader leader) {
    // The response may belong to a probe for a replica, outside any search.
    if (wanted.getAsBoolean()) {
      search();
    }
    Search running = search;
    if (running != null) {
      running.candidates.put(leader.master(), leader);
      loop.schedule(() -> chooseFirst(running), settings.probeTimeout().toNanos() / 2);
    }
  }

  private void chooseFirst(Search running) {
    if (search != running || running.candidates.isEmpty()) {
      return;
    }
    Leader best =
        Collections.max(running.candidates.values(), Comparator.comparingLong(Leader::term));
    ClusterEpoch epoch = reported.get(best.master());
    running.candidates.values().stream()
        .filter(other -> reported.get(other.master()).conflictsWith(epoch))
        .findFirst()
        .ifPresentOrElse(
            other -> giveUp(CallErrors.recoveredTwice(best, other)), () -> accept(best));
  }

  /** Accepts a lower term if there is no other leader: a reformatted cluster restarts its terms. */
  private void concludeIfAllWereHeard() {
    if (!search.heard.containsAll(masters.all())) {
      return;
    }
    if (search.lowerTerm != null) {
      accept(search.lowerTerm);
    } else if (current == null && search.candidates.isEmpty()) {
      listener.onNoLeader();
    }
  }

  private void accept(Leader leader) {
    String old = tooOld.get(leader.master());
    if (old != null) {
      doubted = null;
      giveUp(CallErrors.olderLeader(leader.master(), old, settings.oldestRelease()));
      return;
    }
    Leader previous = current;
    current = leader;
    leaderEpoch = reported.get(leader.master());
    epochs.chose(leaderEpoch);
    highestTerm = leader.term();
    doubted = null;
    search = null;
    nobody = null;
    leaveExcluded();
    listener.onLeader(leader, previous);
  }

  private void askAgain(MasterChannel master, Search running) {
    if (search != running) {
      return;
    }
    if (wanted.getAsBoolean()) {
      ask(master, roundTrips.containsKey(master) ? WAIT_MILLIS : 0);
    } else {
      search = null;
      doubted = null;
    }
  }
}
