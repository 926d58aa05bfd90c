package io.cadastre.core.config;

import static io.cadastre.core.config.KeyBuilder.key;

import java.time.Duration;
import java.util.Set;

/** Elections and the Raft log. */
@ConfigSection("Raft")
public interface RaftKeys {
  ConfigKey<Integer> LEADER_PREFERENCE =
      key("cadastre.master.leader.preference", ValueTypes.integer(0, 100, "priority"))
          .defaultValue("0")
          .doc(
              "This master's priority for leadership. The leader transfers leadership to a"
                  + " master with a higher number once that master has been healthy for a minute, at"
                  + " most every 10 minutes. If all masters have 0, the elected leader stays.");

  ConfigKey<Duration> RAFT_ELECTION_TIMEOUT_MIN =
      key("cadastre.master.raft.election.timeout.min", DurationType.between("50ms", "5m"))
          .defaultValue("500ms")
          .doc(
              "The lower bound of the election timeout. A follower that hears nothing from the"
                  + " leader starts an election after a random time between the two bounds. If the"
                  + " leader refuses connections, it waits only 40% of this bound, or 200 ms if that is"
                  + " more. Use the same value on every master.");

  ConfigKey<Duration> RAFT_ELECTION_TIMEOUT_MAX =
      key("cadastre.master.raft.election.timeout.max", DurationType.between("50ms", "5m"))
          .defaultValue("900ms")
          .doc(
              "The upper bound of the election timeout. It must exceed the lower bound, so that"
                  + " two candidates rarely start together.");

  ConfigKey<Duration> FITNESS_TIMEOUT =
      key("cadastre.master.fitness.timeout", DurationType.between("500ms", "10m"))
          .defaultValue("3s")
          .doc(
              "How long a [fitness check](../operating/monitoring.md#fitness) must fail before the master is"
                  + " unfit to lead. Some checks wait up to three times as long. Unless you set this key,"
                  + " it is at least three times the upper bound of the election timeout. Use the"
                  + " same value on every master.");

  ConfigKey<Set<FitnessCheck>> FITNESS_DISABLED =
      key("cadastre.master.fitness.disabled", ValueTypes.anyOf(FitnessCheck.class))
          .defaultValue("none")
          .doc(
              "The [fitness checks](../operating/monitoring.md#fitness) that this master does not run. With"
                  + " `store`, it sends no probes to the stores. Use the same value on every master.");

  ConfigKey<Long> RAFT_SEGMENT_SIZE =
      key("cadastre.master.raft.segment.size", ByteSizeType.between("1MB", "1GB"))
          .defaultValue("16MB")
          .doc(
              "The size of one segment file of the Raft log. The log is purged in whole"
                  + " segments.");

  ConfigKey<Integer> RAFT_LOG_PRESERVATION =
      key("cadastre.master.raft.log.preservation", ValueTypes.integer(0, 1_000_000_000, "entries"))
          .defaultValue("100")
          .doc(
              "The number of log entries that are retained although a snapshot covers them, in"
                  + " addition to those that a member still needs. A master reads the whole retained"
                  + " log at each start, and one entry can hold thousands of operations.");

  ConfigKey<Long> RAFT_LOG_HOLD =
      key("cadastre.master.raft.log.hold", ByteSizeType.between("1MB", "1TB"))
          .defaultValue("256MB")
          .doc(
              "The maximum size of the log that is retained for unreachable members. A member"
                  + " that needs more catches up by a snapshot transfer. If this key is not"
                  + " set, the size grows to a tenth of the inode store, as far as the disk has room."
                  + " A master reads the whole"
                  + " retained log at each start.");
}
