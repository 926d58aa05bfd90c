package io.cadastre.journal.raft;

import io.cadastre.journal.raft.proto.FitnessReport;
import java.util.Optional;

/**
 * Connects a master's fitness checks to Raft. Members exchange their reports over the Raft port, so
 * the exchange continues while a client port is blocked. The methods run on Raft's threads, and
 * must not block. They only influence who leads; Raft's safety does not depend on them.
 *
 * <p>A master pulls each report and dates it by its own request, so a delayed message never looks
 * recent.
 */
public interface FitnessLink {
  /** For a member without fitness checks. */
  FitnessLink NONE =
      new FitnessLink() {
        @Override
        public Optional<FitnessReport> report() {
          return Optional.empty();
        }

        @Override
        public void heard(String raftId, Reply reply) {}

        @Override
        public boolean defersElection() {
          return false;
        }
      };

  /**
   * A voter's reply to a probe or a vote request.
   *
   * @param report empty if the voter has all checks off
   * @param healthy whether it follows the log, and its inode store has no compaction backlog
   * @param sentNanos when the request was sent, so the report is not older than this
   */
  record Reply(Optional<FitnessReport> report, boolean healthy, long sentNanos) {}

  /** This member's report, for a reply that is about to be sent. */
  Optional<FitnessReport> report();

  /** Receives a voter's reply, about twice a second. */
  void heard(String raftId, Reply reply);

  /** Whether a fitter voter should get the first chance to become the leader. */
  boolean defersElection();
}
