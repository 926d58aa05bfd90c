package io.cadastre.core.config;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The masters of a cluster, in the order of the configuration: {@code
 * m1=host:raft:rpc:http,m2=...}. Names and addresses are distinct, and there is at least one.
 */
public final class ClusterMembers {
  /** More voters only make writes slower. */
  public static final int MAX_VOTERS = 9;

  /** Each reader costs the leader a stream of the log. */
  public static final int MAX_READERS = 16;

  /** Readers are in the list too, because every master takes its own ports from it. */
  static final int MAX_MEMBERS = MAX_VOTERS + MAX_READERS;

  private static final Pattern ADDRESS = Pattern.compile("(\\[.*]|[^:]+)(:\\d+)(:\\d+)(:\\d+)");

  private final List<ClusterMember> members;

  private ClusterMembers(List<ClusterMember> members) {
    this.members = List.copyOf(members);
  }

  /**
   * Parses the text of {@code cadastre.cluster.members}.
   *
   * @throws IllegalArgumentException naming the entry and what is wrong with it
   */
  public static ClusterMembers parse(String text) {
    List<ClusterMember> members = new ArrayList<>();
    Map<String, String> taken = new HashMap<>();
    for (String entry : TypedText.entries(text)) {
      ClusterMember member = parseMember(entry);
      for (ClusterMember other : members) {
        if (other.name().equals(member.name())) {
          throw new IllegalArgumentException("the name '" + member.name() + "' is listed twice");
        }
      }
      claim(taken, member.raft(), member.name() + "'s Raft port");
      claim(taken, member.rpc(), member.name() + "'s client port");
      claim(taken, member.http(), member.name() + "'s HTTP port");
      members.add(member);
    }
    if (members.size() > MAX_MEMBERS) {
      throw new IllegalArgumentException(members.size() + " members; at most " + MAX_MEMBERS);
    }
    return new ClusterMembers(members);
  }

  private static ClusterMember parseMember(String entry) {
    int equals = entry.indexOf('=');
    if (equals <= 0) {
      throw new IllegalArgumentException("'" + entry + "' does not start with NAME=");
    }
    String name = entry.substring(0, equals);
    NodeNameType.check(name);
    Matcher address = ADDRESS.matcher(entry.substring(equals + 1));
    if (!address.matches()) {
      throw new IllegalArgumentException("'" + entry + "' is not NAME=HOST:RAFT:RPC:HTTP");
    }
    try {
      HostPort raft = HostPort.parse(address.group(1) + address.group(2));
      HostPort rpc = HostPort.parse(address.group(1) + address.group(3));
      HostPort http = HostPort.parse(address.group(1) + address.group(4));
      return new ClusterMember(name, raft.host(), raft.port(), rpc.port(), http.port());
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("'" + entry + "': " + e.getMessage(), e);
    }
  }

  private static void claim(Map<String, String> taken, HostPort address, String by) {
    String other = taken.putIfAbsent(address.toString(), by);
    if (other != null) {
      throw new IllegalArgumentException(address + " is both " + other + " and " + by);
    }
  }

  /** In the order of the configuration; never empty. */
  public List<ClusterMember> all() {
    return members;
  }

  public int size() {
    return members.size();
  }

  public Optional<ClusterMember> byName(String name) {
    return members.stream().filter(member -> member.name().equals(name)).findFirst();
  }

  /** The names in order, for messages. */
  public List<String> names() {
    return members.stream().map(ClusterMember::name).toList();
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof ClusterMembers that && members.equals(that.members);
  }

  @Override
  public int hashCode() {
    return members.hashCode();
  }

  /** As in the configuration; {@link #parse} reads it back. */
  @Override
  public String toString() {
    return String.join(",", members.stream().map(ClusterMember::toString).toList());
  }
}
