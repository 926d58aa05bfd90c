package io.cadastre.server.cluster.quorum;

import io.cadastre.daemon.metrics.MetricName;
import io.cadastre.daemon.metrics.MetricNames;
import io.cadastre.daemon.metrics.Metrics;
import io.cadastre.journal.raft.JournalMember;
import io.cadastre.journal.raft.MemberCondition;
import io.cadastre.journal.raft.Membership;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/** The gauges that have one series for each member in force. Thread-safe. */
public final class MemberMetrics {
  private final Metrics metrics;
  private final JournalMember journal;
  private final MasterRole role;
  private final Map<MetricName, ToLongFunction<String>> gauges =
      Map.of(
          MetricNames.RAFT_LOG_HELD_ENTRIES, this::heldEntries,
          MetricNames.RAFT_FOLLOWER_LAG, this::lag,
          MetricNames.RAFT_FOLLOWER_SILENT_SECONDS, this::silentSeconds,
          MetricNames.RAFT_FOLLOWER_STALLED, this::stalled);
  private Membership published;

  public MemberMetrics(Metrics metrics, JournalMember journal, MasterRole role) {
    this.metrics = metrics;
    this.journal = journal;
    this.role = role;
    update();
  }

  /** Adds and removes series if the members have changed; cheap otherwise. */
  public synchronized void update() {
    Membership members = journal.membership();
    if (members == published) {
      return;
    }
    List<String> names = members.names();
    for (String name : published == null ? List.<String>of() : published.names()) {
      if (!names.contains(name)) {
        gauges.keySet().forEach(metric -> metrics.remove(metric, name));
      }
    }
    for (String name : names) {
      gauges.forEach((metric, value) -> metrics.gauge(metric, () -> value.applyAsLong(name), name));
    }
    published = members;
  }

  /** Entries that the log keeps because this member is not known to have them. */
  private long heldEntries(String name) {
    long commit = highest(name, JournalMember.MemberInfo::commitIndex);
    return Math.max(0, journal.appliedRaftIndex() - Math.max(commit, journal.logStartIndex() - 1));
  }

  private long lag(String name) {
    if (role.current() == null) {
      return 0;
    }
    long match = highest(name, JournalMember.MemberInfo::matchIndex);
    return Math.max(0, journal.appliedRaftIndex() - Math.max(0, match));
  }

  private long silentSeconds(String name) {
    return Math.max(0, highest(name, JournalMember.MemberInfo::lastContactMillis)) / 1_000;
  }

  /** A member that is down keeps the condition of its last reply, and does not count. */
  private long stalled(String name) {
    return Math.max(
        0,
        highest(
            name,
            info ->
                info.condition() == MemberCondition.STALLED
                        && info.lastContactMillis() <= QuorumStatus.AWAY_MILLIS
                    ? 1
                    : 0));
  }

  /** -1 if the member has just been removed. */
  private long highest(String name, ToLongFunction<JournalMember.MemberInfo> which) {
    return journal.members().stream()
        .filter(info -> info.member().name().equals(name))
        .mapToLong(which)
        .max()
        .orElse(-1);
  }
}
