package io.cadastre.server.cluster.quorum;

import static io.cadastre.core.config.ClusterMembers.MAX_READERS;
import static io.cadastre.core.config.ClusterMembers.MAX_VOTERS;

import io.cadastre.core.api.ErrorInfos;
import io.cadastre.core.api.proto.ChangeMembersRequest;
import io.cadastre.core.api.proto.ChangeMembersResult;
import io.cadastre.core.api.proto.Members;
import io.cadastre.core.api.proto.NodeInfo;
import io.cadastre.core.config.ClusterMember;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.raft.JournalMember;
import io.cadastre.journal.raft.MemberCondition;
import io.cadastre.journal.raft.Membership;
import io.cadastre.server.namespace.LeadershipSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Changes the membership of a running cluster, one member at a time. Runs on the leader, and
 * blocks. Each change is idempotent: a repeated request skips what is already done.
 *
 * <p>A joining master gets a unique Raft id, so an empty disk cannot vote for the member that it
 * replaces. It fetches a checkpoint before it becomes a member. A voter that becomes a reader
 * restarts inside its process, because Ratis assigns that role only at startup.
 */
public final class MemberChanges {
  /** A member that is further behind when it becomes a voter could delay commits. */
  private static final long FEW_ENTRIES = 1_000;

  private static final long HEARD_MILLIS = 5_000;
  private static final long HANDOVER_MILLIS = 5_000;
  private static final long ASK_MILLIS = 1_000;

  private final LeadershipSource leaderships;
  private final JournalMember journal;
  private final MemberInfos others;
  private final JoinValidator joinValidator;
  private final MasterHosts hosts;

  /** By a member's name. While nothing is written, the log does not show that a member hangs. */
  private final Predicate<String> isStuck;

  private final StagedChange staged = new StagedChange();

  public MemberChanges(
      LeadershipSource leaderships,
      JournalMember journal,
      MemberInfos others,
      MasterHosts hosts,
      String groupId,
      Dialer dialer,
      Predicate<String> isStuck) {
    this.isStuck = isStuck;
    this.leaderships = leaderships;
    this.journal = journal;
    this.others = others;
    this.hosts = hosts;
    this.joinValidator = new JoinValidator(journal, groupId, dialer);
  }

  /**
   * The intended membership.
   *
   * @param newcomer the name of the master that is joining; empty if there is none
   * @param newcomerIndex the last Raft entry that it has applied
   * @param waitsFor why the change cannot be made yet; empty if it can
   */
  private record Plan(
      List<Membership.Member> after, String newcomer, long newcomerIndex, String waitsFor) {
    Plan(List<Membership.Member> after) {
      this(after, "", 0, "");
    }
  }

  /**
   * Makes the change, or only previews it.
   *
   * @throws MetadataException if it is not possible; nothing has changed then
   */
  public ChangeMembersResult change(ChangeMembersRequest request, long timeoutMillis) {
    leaderships.require();
    Membership now = journal.membership();
    Plan plan = plan(now, request);
    String waitsFor = plan.waitsFor();
    boolean changes = !Set.copyOf(plan.after()).equals(Set.copyOf(now.all()));
    if (changes) {
      check(plan);
      if (!request.getPreview() && request.hasAdd()) {
        hosts.invite(JoinValidator.parse(request.getAdd()).host());
      }
      if (!request.getPreview() && plan.waitsFor().isEmpty()) {
        handOverIfWithoutVote(plan.after());
        waitsFor = make(now, plan, timeoutMillis);
      }
    }
    return ChangeMembersResult.newBuilder()
        .setBefore(names(now.all()))
        .setAfter(names(plan.after()))
        .setChanges(changes)
        .setWaitsFor(waitsFor)
        .build();
  }

  /** Returns what the change still waits for; empty if it is made. */
  private String make(Membership now, Plan plan, long timeoutMillis) {
    Runnable change = () -> journal.changeMembers(now, plan.after(), timeoutMillis);
    if (plan.newcomer().isEmpty()) {
      change.run();
      return "";
    }
    return staged.attempt(Set.copyOf(plan.after()), change)
        ? ""
        : plan.newcomer() + " is replaying the log, at entry " + plan.newcomerIndex();
  }

  private static Members names(List<Membership.Member> members) {
    Members.Builder names = Members.newBuilder();
    for (Membership.Member member : members) {
      if (member.voter()) {
        names.addVoters(member.name());
      } else {
        names.addReaders(member.name());
      }
    }
    return names.build();
  }

  private Plan plan(Membership now, ChangeMembersRequest request) {
    return switch (request.getChangeCase()) {
      case ADD -> add(now, now.all(), JoinValidator.parse(request.getAdd()), !request.getReader());
      case REPLACE -> {
        Membership.Member leaving = member(now, "replace", request.getReplace());
        yield add(now, without(now, leaving), leaving.place(), leaving.voter());
      }
      case REMOVE ->
          request.getIdempotent() && now.byName(request.getRemove()).isEmpty()
              ? new Plan(now.all())
              : new Plan(without(now, member(now, "remove", request.getRemove())));
      case PROMOTE -> promote(now, member(now, "promote", request.getPromote()));
      case DEMOTE -> new Plan(with(now, member(now, "demote", request.getDemote()), false));
      case CHANGE_NOT_SET ->
          throw MetadataException.invalid(
              "change", "is missing; expected add, remove, replace, promote or demote");
    };
  }

  private static Membership.Member member(Membership now, String field, String name) {
    return now.byName(name)
        .orElseThrow(() ->
            MetadataException.invalid(
                field,
                "'" + name + "' is not a member of this cluster; expected one of " + now.names()));
  }

  private static List<Membership.Member> without(Membership now, Membership.Member leaving) {
    return now.all().stream().filter(member -> !member.equals(leaving)).toList();
  }

  private static List<Membership.Member> with(
      Membership now, Membership.Member changed, boolean voter) {
    List<Membership.Member> after = new ArrayList<>(without(now, changed));
    after.add(new Membership.Member(changed.raftId(), changed.place(), voter));
    return after;
  }

  private Plan add(
      Membership now, List<Membership.Member> staying, ClusterMember place, boolean voter) {
    for (Membership.Member member : staying) {
      if (!member.place().equals(place)) {
        JoinValidator.requireOther(member, place);
      }
    }
    NodeInfo info = joinValidator.ask(place, journal.leader());
    for (Membership.Member member : now.all()) {
      if (member.raftId().equals(info.getRaftId()) && member.voter() == voter) {
        return new Plan(now.all());
      }
    }
    for (Membership.Member member : staying) {
      JoinValidator.requireOther(member, place);
    }
    List<Membership.Member> after = new ArrayList<>(staying);
    after.add(new Membership.Member(info.getRaftId(), place, voter));
    boolean fetched = info.getSnapshotIndex() > 0 && !info.getState().startsWith("fetching");
    String problem = info.getFetchProblem().isEmpty() ? "" : ". " + info.getFetchProblem();
    return new Plan(
        after,
        place.name(),
        info.getAppliedRaftIndex(),
        fetched
            ? ""
            : place.name()
                + " has not completed its snapshot transfer: "
                + info.getState()
                + problem);
  }

  private Plan promote(Membership now, Membership.Member reader) {
    List<Membership.Member> after = with(now, reader, true);
    if (reader.voter()) {
      return new Plan(after);
    }
    long behind =
        journal.members().stream()
            .filter(info -> info.member().equals(reader))
            .filter(info -> info.lastContactMillis() <= HEARD_MILLIS)
            .mapToLong(info -> journal.appliedRaftIndex() - info.matchIndex())
            .findFirst()
            .orElseThrow(() ->
                new MetadataException(
                    ErrorCode.UNAVAILABLE, reader.name() + " does not respond; start it first"));
    return new Plan(
        after,
        "",
        0,
        behind <= FEW_ENTRIES ? "" : reader.name() + " is " + behind + " entries behind");
  }

  /** Checks that the cluster can still elect a leader after the change. */
  private void check(Plan plan) {
    List<Membership.Member> voters =
        plan.after().stream().filter(Membership.Member::voter).toList();
    if (voters.isEmpty()) {
      throw MetadataException.invalid("change", "the cluster would have no voter");
    }
    if (voters.size() > MAX_VOTERS || plan.after().size() - voters.size() > MAX_READERS) {
      throw MetadataException.invalid(
          "change",
          "a cluster can have at most " + MAX_VOTERS + " voters and " + MAX_READERS + " readers");
    }
    Set<String> heard = new HashSet<>(heard(voters));
    voters.stream()
        .map(Membership.Member::name)
        .filter(plan.newcomer()::equals)
        .forEach(heard::add);
    if (heard.size() <= voters.size() / 2) {
      throw new MetadataException(
          ErrorCode.UNAVAILABLE,
          "The change would leave "
              + voters.size()
              + " voters, of which only "
              + heard.size()
              + " respond "
              + heard
              + ", so no leader could be elected. Start the others first");
    }
  }

  /** The names of the responsive, healthy voters, the most advanced in the log first. */
  private List<String> heard(List<Membership.Member> voters) {
    Set<String> ids = voters.stream().map(Membership.Member::raftId).collect(Collectors.toSet());
    return journal.members().stream()
        .filter(info -> ids.contains(info.member().raftId()))
        .filter(info -> isSelf(info.member()) || info.lastContactMillis() <= HEARD_MILLIS)
        .filter(info -> info.condition() == MemberCondition.HEALTHY)
        .filter(info -> !isStuck.test(info.member().name()))
        .sorted(Comparator.comparingLong(JournalMember.MemberInfo::matchIndex).reversed())
        .map(info -> info.member().name())
        .toList();
  }

  private boolean isSelf(Membership.Member member) {
    return member.raftId().equals(journal.raftId());
  }

  /**
   * Chooses the next leader: of the members that have caught up, the one with the fewest fitness
   * problems, and then the one that has run the longest. The first election of a newly started
   * member takes seconds on a busy machine.
   *
   * @param heard the eligible members, the most advanced in the log first
   * @param infos the status of each member that has responded
   */
  public static String successor(List<String> heard, Map<String, NodeInfo> infos, long applied) {
    return heard.stream()
        .filter(infos::containsKey)
        .filter(name -> applied - infos.get(name).getAppliedRaftIndex() <= FEW_ENTRIES)
        .min(
            Comparator.comparing(
                infos::get,
                Comparator.comparingInt(NodeInfo::getProblemsCount)
                    .thenComparingLong(NodeInfo::getStartedMillis)))
        .orElseGet(() -> heard.get(0));
  }

  /** A leader cannot remove its own vote. Its successor does, when the request is repeated. */
  private void handOverIfWithoutVote(List<Membership.Member> after) {
    if (after.stream().anyMatch(member -> isSelf(member) && member.voter())) {
      return;
    }
    String successor =
        successor(
            heard(after.stream().filter(Membership.Member::voter).toList()),
            others.ask(ASK_MILLIS).join(),
            journal.appliedRaftIndex());
    journal.transferLeadership(successor, HANDOVER_MILLIS);
    String address =
        journal
            .membership()
            .byName(successor)
            .flatMap(Membership.Member::clientAddress)
            .map(Object::toString)
            .orElse("");
    throw new MetadataException(
            ErrorCode.NOT_LEADER,
            "This master transferred leadership because the change removes its vote")
        .with(ErrorInfos.LEADER, address);
  }
}
