package io.cadastre.client;

import io.cadastre.core.api.AddressTrouble;
import io.cadastre.core.api.ClusterEpoch;
import io.cadastre.core.api.proto.NodeInfo;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.time.Backoff;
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
 * Knows the leader, or finds it: asks all masters at once, each again after a pause for as long as
 * nobody leads, so that a frozen master delays nobody. What a master says of another one is only a
 * reason to ask that one first. For the I/O thread.
 *
 * <p>Of several that say that they lead, the highest epoch wins, then the highest term. One with a
 * lower term than a leader seen before is believed only when every master was heard or had its
 * time. One with a lower epoch than any master has reported is never used ({@link KnownEpochs}).
 * The first leader of a client waits briefly for the other masters, which may report a higher
 * epoch.
 */
final class LeaderFinder {
  static final String LEADER_ROLE = "LEADER";

  /** A mute master's time doubles this often, so that a slow connection is not cut for ever. */
  private static final int MAX_DOUBLINGS = 2;

  /**
   * The pause before a master is asked again that cannot be reached doubles this often: many
   * clients may wait for a cluster that is starting, and take the processors that it needs.
   */
  private static final int MAX_PAUSE_DOUBLINGS = 2;

  /** A change of leaders is over before this, and nobody is told of it. */
  private static final long TELL_NANOS = 1_000_000_000;

  /**
   * A master that is asked again may keep the question so long, until there is news. Clients that
   * only polled would take the processors that the election needs.
   */
  private static final int WAIT_MILLIS = 400;

  /** While calls are made, all other masters are asked this often whether there was a recovery. */
  private static final long LOOK_AROUND_NANOS = 10_000_000_000L;

  /** Told on the I/O thread. */
  interface Listener {
    /**
     * @param previous the leader before; null if none was known. May be the same master.
     */
    void onLeader(Leader leader, Leader previous);

    /** All masters were heard or had their time, and none leads. Told again with each answer. */
    void onNoLeader();

    /**
     * A master was asked what it is.
     *
     * @param info null if it did not say so in time
     */
    void onAnswer(MasterChannel master, NodeInfo info, long roundTripNanos);

    /** This client must not use the master any more: it is of another history. */
    void onExcluded(MasterChannel master);

    /**
     * No address can be that of a master that works now.
     *
     * @return whether all who waited for a leader were given this error; else the search goes on
     */
    default boolean onNobody(MetadataException error) {
      return false;
    }

    /** A master did not answer in time; its connection is replaced unless calls are on it. */
    boolean mayReconnect(MasterChannel master);
  }

  /** One search, from the first question to the first good answer. */
  private static final class Search {
    private final Set<MasterChannel> heard = new HashSet<>();
    private final Map<MasterChannel, AddressTrouble> troubles = new HashMap<>();
    private Leader lowerTerm;

    /** Masters that have answered, or cannot be reached; not those that were too slow. */
    private final Set<MasterChannel> settled = new HashSet<>();

    /** Of a client without a leader so far: those that lead, while it waits for the others. */
    private final Map<MasterChannel, Leader> candidates = new HashMap<>();

    private final Set<MasterChannel> excluded = new HashSet<>();
    private boolean answered;

    /** Since when nothing but troubles was heard. */
    private long hopelessNanos = System.nanoTime();

    /** Whether no address can be that of a master that works now. */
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

  /** What each master has reported last; those that this client must not use are left out. */
  private final Map<MasterChannel, ClusterEpoch> reported = new HashMap<>();

  private Leader current;

  /** Of the last leader; null before the first. */
  private ClusterEpoch leaderEpoch;

  private long lookedAroundNanos = System.nanoTime();
  private Leader doubted;
  private long highestTerm;
  private Search search;
  private boolean told;

  /** Why no address can be that of a master that works now; null if one may be. */
  private volatile MetadataException nobody;

  /**
   * @param wanted whether anybody still waits for a leader; a search ends when nobody does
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

  /** What each master said or failed with last, for the user who waits in vain. From any thread. */
  String lastWords() {
    return lastWords.toString();
  }

  /** Why nobody can have answered up to now; empty if somebody might have. From any thread. */
  Optional<MetadataException> nobody() {
    return Optional.ofNullable(nobody);
  }

  /** Searches until found or not wanted any more; does nothing if a search is under way. */
  void search() {
    if (search == null) {
      search = new Search();
      nobody = null;
      masters.all().forEach(this::ask);
      tellLater(search);
    }
  }

  private void tellLater(Search running) {
    if (!told) {
      loop.schedule(
          () -> {
            if (search == running && !told && wanted.getAsBoolean()) {
              told = true;
              settings
                  .retry()
                  .waiting()
                  .listener()
                  .noLeaderYet(running.answered, running.isHopeless(masters.all()));
            }
          },
          TELL_NANOS);
    }
  }

  /**
   * A master turned out not to lead, or its stream broke.
   *
   * @param hint host:port of the leader as that master sees it; empty if it does not know
   */
  void lost(MasterChannel master, String hint) {
    masters.learn(hint).filter(hinted -> !hinted.equals(master)).ifPresent(this::ask);
    if (current != null && current.master().equals(master)) {
      current = null;
      doubted = null;
      search = null;
      // Who waits while this one was in doubt has no call that would come back and ask.
      if (wanted.getAsBoolean()) {
        search();
      }
    }
  }

  /**
   * The leader is silent while calls wait: asks all masters, itself too, whether it is replaced.
   * Ends when it says that it leads, or another one does in a higher term.
   */
  void doubt() {
    if (current != null && doubted == null) {
      doubted = current;
      search = null;
      search();
    }
  }

  /** Asks a master what it is, for who wants to know more than who leads. */
  void look(MasterChannel master) {
    ask(master);
  }

  /** A leader of an old epoch answers every call, so nothing else would make the client search. */
  void lookAroundIfDue() {
    long now = System.nanoTime();
    if (current != null && now - lookedAroundNanos >= LOOK_AROUND_NANOS) {
      lookedAroundNanos = now;
      MasterChannel leader = current.master();
      masters.all().stream().filter(master -> !master.equals(leader)).forEach(this::ask);
    }
  }

  /** Leaves all masters whose last reported epoch this client must not use any more. */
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
            listener.onAnswer(master, usable ? info : null, roundTrips.getOrDefault(master, took));
            answered(master, info, usable, failure);
          });
    }
  }

  /** Notes the epoch that a master has reported. */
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

  /** Keeps a client's first leader until the others are heard, for half a probe timeout at most. */
  private void nominate(Leader leader) {
    // The answer may be to a look for a replica.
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

  /** A cluster that was set up anew starts with low terms again. */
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
