package io.cadastre.journal.raft;

import io.cadastre.core.config.ClusterMember;
import io.cadastre.core.config.HostPort;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftConfiguration;

/**
 * Who belongs to the cluster by the Raft configuration in force at one moment. *Voters* elect and
 * acknowledge; *readers* replicate and answer, and have no vote (Raft's listeners). While voters
 * change, a majority is one of the old list and one of the new. Immutable.
 */
public final class Membership {
  /** Between a name and what tells its lives apart; names have no dot. */
  private static final char LIFE = '.';

  private static final int UNKNOWN_PORT = 0;

  private final List<Member> members;
  private final List<Set<String>> voterLists;

  /**
   * One member.
   *
   * @param raftId its name, and for who joined a running cluster what tells this life from earlier
   *     ones of that name: `m3.5f3a0c91`. Never used twice
   * @param place its name and addresses
   */
  public record Member(String raftId, ClusterMember place, boolean voter) {
    public String name() {
      return place.name();
    }

    /** Where clients reach it; empty if nobody has said so. */
    public Optional<HostPort> clientAddress() {
      return place.rpcPort() == UNKNOWN_PORT ? Optional.empty() : Optional.of(place.rpc());
    }
  }

  private Membership(List<Member> members, List<Set<String>> voterLists) {
    this.members = List.copyOf(members);
    this.voterLists = List.copyOf(voterLists);
  }

  /** The voters that a new cluster begins with. */
  public static Membership first(List<ClusterMember> voters) {
    return new Membership(
        voters.stream().map(place -> new Member(place.name(), place, true)).toList(),
        List.of(voters.stream().map(ClusterMember::name).collect(Collectors.toSet())));
  }

  /**
   * As Raft has it.
   *
   * @param book addresses of members that joined when the configuration did not have them yet
   */
  static Membership of(RaftConfiguration configuration, List<ClusterMember> book) {
    List<Set<String>> lists = new ArrayList<>();
    lists.add(ids(configuration.getCurrentPeers()));
    if (!configuration.getPreviousPeers().isEmpty()) {
      lists.add(ids(configuration.getPreviousPeers()));
    }
    Set<String> voters = new HashSet<>();
    lists.forEach(voters::addAll);
    List<RaftPeer> peers = new ArrayList<>(configuration.getAllPeers());
    for (RaftPeer reader : configuration.getAllPeers(RaftPeerRole.LISTENER)) {
      if (!voters.contains(reader.getId().toString())) {
        peers.add(reader);
      }
    }
    List<Member> members = new ArrayList<>();
    for (RaftPeer peer : peers) {
      String id = peer.getId().toString();
      members.add(new Member(id, place(peer, book), voters.contains(id)));
    }
    members.sort(java.util.Comparator.comparing(Member::raftId));
    return new Membership(members, lists);
  }

  private static Set<String> ids(Collection<RaftPeer> peers) {
    return peers.stream().map(peer -> peer.getId().toString()).collect(Collectors.toSet());
  }

  /** The name in a Raft id. */
  public static String nameOf(String raftId) {
    int life = raftId.indexOf(LIFE);
    return life < 0 ? raftId : raftId.substring(0, life);
  }

  private static ClusterMember place(RaftPeer peer, List<ClusterMember> book) {
    String name = nameOf(peer.getId().toString());
    HostPort raft = HostPort.parse(peer.getAddress());
    if (isKnown(peer.getClientAddress()) && isKnown(peer.getAdminAddress())) {
      return new ClusterMember(
          name,
          raft.host(),
          raft.port(),
          HostPort.parse(peer.getClientAddress()).port(),
          HostPort.parse(peer.getAdminAddress()).port());
    }
    return book.stream()
        .filter(known -> known.name().equals(name))
        .findFirst()
        .orElseGet(
            () -> new ClusterMember(name, raft.host(), raft.port(), UNKNOWN_PORT, UNKNOWN_PORT));
  }

  private static boolean isKnown(String address) {
    return address != null && !address.isEmpty();
  }

  /** How Raft notes a member: with all its addresses, so that nobody needs a book for them. */
  static RaftPeer peer(Member member) {
    ClusterMember place = member.place();
    RaftPeer.Builder peer =
        RaftPeer.newBuilder().setId(member.raftId()).setAddress(place.raft().toString());
    if (member.clientAddress().isPresent()) {
      peer.setClientAddress(place.rpc().toString()).setAdminAddress(place.http().toString());
    }
    return peer.build();
  }

  /** Voters and readers, by Raft id. */
  public List<Member> all() {
    return members;
  }

  public List<Member> voters() {
    return members.stream().filter(Member::voter).toList();
  }

  /** The member of this name; while a disk is replaced there are two, and the newer one counts. */
  public Optional<Member> byName(String name) {
    Member found = null;
    for (Member member : members) {
      if (member.name().equals(name)) {
        found = member;
      }
    }
    return Optional.ofNullable(found);
  }

  /** Their names, for messages. */
  public List<String> names() {
    return members.stream().map(Member::name).distinct().toList();
  }

  /**
   * Whether those of whom this is true are a majority: of the voters, and while these change, of
   * the old ones and of the new.
   */
  public boolean isMajority(Predicate<String> raftIds) {
    for (Set<String> voters : voterLists) {
      int missing = voters.size() / 2 + 1;
      for (String voter : voters) {
        if (missing > 0 && raftIds.test(voter)) {
          missing--;
        }
      }
      if (missing > 0) {
        return false;
      }
    }
    return true;
  }

  @Override
  public String toString() {
    return members.stream()
        .map(member -> member.raftId() + (member.voter() ? "" : " (reader)"))
        .collect(Collectors.joining(", "));
  }
}
