package io.cadastre.cli.drill;

import io.cadastre.cli.base.ExitCodes;
import io.cadastre.cli.quorum.ClusterHealth;
import io.cadastre.client.MetadataClient;
import io.cadastre.core.api.proto.NodeInfo;
import io.cadastre.core.api.proto.QuorumInfo;
import io.cadastre.core.api.proto.QuorumMember;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * One way to make the leader give way to another master. Used by the drill's thread, for one round.
 */
interface Fault {
  /** What happens to this leader, for people. */
  String describe(String leader);

  /** Whether the drill's aim is reached once this master is the leader. */
  default boolean accepts(String newLeader) {
    return true;
  }

  /** Whether the leader goes down, so that the other voters must be a majority. */
  boolean stopsLeader();

  /** How long a failover may take after {@link #inject}, unless the operator says otherwise. */
  Duration failoverTimeout();

  /**
   * Causes the fault, and returns when that has ended.
   *
   * @param leader the leader's own status
   * @return what may explain a missing failover; usually empty
   */
  String inject(QuorumInfo quorum, NodeInfo leader) throws InterruptedException;

  /** Undoes the fault. It is also called after a failed or interrupted {@link #inject}. */
  void recover() throws InterruptedException;

  /** The leader hands over to another voter. */
  record Transfer(MetadataClient client, String voter, Consumer<String> notes) implements Fault {
    /** On a busy cluster, another voter can win the election. */
    private static final int ATTEMPTS = 3;

    /** One transfer to each voter, so that the present leader is the last. */
    static List<Fault> toEachVoter(
        MetadataClient client, QuorumInfo quorum, Consumer<String> notes) {
      return quorum.getMembersList().stream()
          .filter(QuorumMember::getVoter)
          .map(QuorumMember::getNode)
          .sorted(Comparator.comparing(quorum.getLeader()::equals))
          .<Fault>map(voter -> new Transfer(client, voter, notes))
          .toList();
    }

    @Override
    public String describe(String leader) {
      return "transfer to " + voter;
    }

    @Override
    public boolean accepts(String newLeader) {
      return newLeader.equals(voter);
    }

    @Override
    public boolean stopsLeader() {
      return false;
    }

    @Override
    public Duration failoverTimeout() {
      return Duration.ofSeconds(30);
    }

    @Override
    public String inject(QuorumInfo quorum, NodeInfo leader) throws InterruptedException {
      for (int attempt = 1; ; attempt++) {
        try {
          client.admin().transferLeadership(voter);
          return "";
        } catch (MetadataException e) {
          if (ExitCodes.of(e.code()) == ExitCodes.DENIED
              || Thread.currentThread().isInterrupted()) {
            throw e;
          }
          // The voter has become less fit than the leader.
          if (e.code() == ErrorCode.INVALID_ARGUMENT) {
            throw new DrillEnded(
                Verdict.REFUSED,
                quorum.getLeader()
                    + " refuses to transfer leadership to "
                    + voter
                    + ". See `cadastre health`, and repair "
                    + voter
                    + ". "
                    + e.getMessage());
          }
          if (attempt == ATTEMPTS) {
            throw new DrillEnded(
                Verdict.NO_FAILOVER,
                voter
                    + " did not become the leader in "
                    + ATTEMPTS
                    + " attempts. "
                    + e.getMessage());
          }
          notes.accept("  " + e.getMessage());
          TimeUnit.SECONDS.sleep(1);
        }
      }
    }

    @Override
    public void recover() {}
  }

  /** A person stops the leader, and starts it again. */
  record Manual(Consumer<String> instructions) implements Fault {
    @Override
    public String describe(String leader) {
      return "manual fault on " + leader;
    }

    @Override
    public boolean stopsLeader() {
      return true;
    }

    @Override
    public Duration failoverTimeout() {
      return Duration.ofMinutes(10);
    }

    @Override
    public String inject(QuorumInfo quorum, NodeInfo leader) {
      instructions.accept(
          "Now stop or disconnect the leader, "
              + quorum.getLeader()
              + " at "
              + ClusterHealth.leader(quorum).getClientAddress()
              + ".");
      return "";
    }

    @Override
    public void recover() {
      instructions.accept("If you have stopped or disconnected a master, bring it back now.");
    }
  }
}
