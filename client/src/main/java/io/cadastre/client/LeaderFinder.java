package io.cadastre.client;

import io.cadastre.core.api.AddressTrouble;
import io.cadastre.core.api.proto.NodeInfo;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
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
 * <p>Of several that say that they lead, the highest term wins. One with a lower term than a leader
 * seen before is believed only when every master was heard or had its time.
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
  private final IoLoop loop;
  private final Listener listener;
  private final BooleanSupplier wanted;
  private final Set<MasterChannel> asked = new HashSet<>();
  private final Map<MasterChannel, Integer> timesMute = new HashMap<>();
  private final Map<MasterChannel, Integer> timesUnreachable = new HashMap<>();
  private final Map<MasterChannel, Long> roundTrips = new HashMap<>();
  private final Map<String, String> lastWords = new ConcurrentSkipListMap<>();
  private Leader current;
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
      IoLoop loop,
      Listener listener,
      BooleanSupplier wanted) {
    this.masters = masters;
    this.settings = settings;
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

  private void ask(MasterChannel master) {
    ask(master, 0);
  }

  private void ask(MasterChannel master, int waitMillis) {
    if (asked.add(master)) {
      long begin = System.nanoTime();
      int doublings = Math.min(timesMute.getOrDefault(master, 0), MAX_DOUBLINGS);
      master.askNodeInfo(
          waitMillis,
          settings.probeTimeout().multipliedBy(1L << doublings),
          (info, failure) -> {
            asked.remove(master);
            long took = System.nanoTime() - begin;
            if (info == null) {
              roundTrips.remove(master);
            } else if (waitMillis == 0) {
              roundTrips.put(master, took);
            }
            listener.onAnswer(master, info, roundTrips.getOrDefault(master, took));
            answered(master, info, failure);
          });
    }
  }

  private void answered(MasterChannel master, NodeInfo info, MetadataException failure) {
    if (info == null) {
      failed(master, failure);
    } else {
      lastWords.put(master.address(), info.getRole() + " in term " + info.getTerm());
      heardFrom(master, info);
    }
    if (search != null) {
      search.heard.add(master);
      search.answered |= info != null;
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
      Search ended = search;
      search = null;
      if (!listener.onNobody(nobody)) {
        search = ended;
      }
    }
  }

  private long pauseNanos(MasterChannel master) {
    int failures = timesUnreachable.getOrDefault(master, 0);
    return settings.probePause().toNanos()
        << Math.min(Math.max(failures - 1, 0), MAX_PAUSE_DOUBLINGS);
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
    if (current != null) {
      if (current.master().equals(master) || leader.term() > current.term()) {
        accept(leader);
      }
    } else if (leader.term() >= highestTerm) {
      accept(leader);
    } else if (search != null
        && (search.lowerTerm == null || search.lowerTerm.term() < leader.term())) {
      search.lowerTerm = leader;
    }
  }

  /** A cluster that was set up anew starts with low terms again. */
  private void concludeIfAllWereHeard() {
    if (!search.heard.containsAll(masters.all())) {
      return;
    }
    if (search.lowerTerm != null) {
      accept(search.lowerTerm);
    } else if (current == null) {
      listener.onNoLeader();
    }
  }

  private void accept(Leader leader) {
    Leader previous = current;
    current = leader;
    highestTerm = leader.term();
    doubted = null;
    search = null;
    nobody = null;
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
