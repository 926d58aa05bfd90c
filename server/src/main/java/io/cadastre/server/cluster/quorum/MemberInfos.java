package io.cadastre.server.cluster.quorum;

import io.cadastre.core.api.GroupIds;
import io.cadastre.core.api.proto.AdminServiceGrpc;
import io.cadastre.core.api.proto.NodeInfo;
import io.cadastre.core.api.proto.NodeInfoRequest;
import io.cadastre.journal.raft.Membership;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Asks the other members what they are. Thread-safe. */
public final class MemberInfos {
  private static final long PATIENCE_MILLIS = 2_000;

  private final String node;
  private final String groupId;
  private final Supplier<Membership> members;
  private final Dialer dialer;

  public MemberInfos(String node, String groupId, Supplier<Membership> members, Dialer dialer) {
    this.node = node;
    this.groupId = groupId;
    this.members = members;
    this.dialer = dialer;
  }

  /** The names of the other members. */
  List<String> others() {
    return members.get().names().stream().filter(name -> !name.equals(node)).distinct().toList();
  }

  /**
   * What each other member has just said of itself, by name. Who does not answer, or is at the
   * address of a member and is none, is left out. Waits for the network.
   */
  public Map<String, NodeInfo> ask() {
    return ask(PATIENCE_MILLIS).join();
  }

  /**
   * The same, without waiting: all are asked at the same time, and have this long to answer. The
   * answers come on a thread of the network.
   */
  public CompletableFuture<Map<String, NodeInfo>> ask(long patienceMillis) {
    return askAll(patienceMillis)
        .thenApply(answers -> {
          answers.values().removeIf(info -> !GroupIds.of(info).equals(groupId));
          return answers;
        });
  }

  /** The same with those whose storage is of another cluster, or of none yet. */
  public CompletableFuture<Map<String, NodeInfo>> askAll(long patienceMillis) {
    MemberChannels channels = new MemberChannels(dialer);
    Map<String, CompletableFuture<NodeInfo>> asked = new HashMap<>();
    for (Membership.Member member : members.get().all()) {
      if (!member.name().equals(node)) {
        OneAnswer<NodeInfo> answer = new OneAnswer<>();
        AdminServiceGrpc.newStub(channels.channel(member))
            .withDeadlineAfter(patienceMillis, TimeUnit.MILLISECONDS)
            .getNodeInfo(NodeInfoRequest.getDefaultInstance(), answer);
        asked.put(member.name(), answer.exceptionally(failure -> NodeInfo.getDefaultInstance()));
      }
    }
    return CompletableFuture.allOf(asked.values().toArray(CompletableFuture[]::new))
        .thenApply(unused -> {
          channels.close();
          Map<String, NodeInfo> answers = new HashMap<>();
          asked.forEach((name, answer) -> take(name, answer.join(), answers));
          return answers;
        });
  }

  private static void take(String name, NodeInfo info, Map<String, NodeInfo> answers) {
    if (info.getNode().equals(name)) {
      answers.put(name, info);
    }
  }
}
