package io.cadastre.server.cluster.quorum;

import io.cadastre.core.api.proto.AdminServiceGrpc;
import io.cadastre.journal.raft.Membership;
import io.grpc.ManagedChannel;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Connections to other members' admin services, for a few questions. Used by one thread. */
public final class MemberChannels implements AutoCloseable {
  private static final long ASK_MILLIS = 2_000;

  private final Dialer dialer;
  private final Map<String, ManagedChannel> channels = new HashMap<>();

  public MemberChannels(Dialer dialer) {
    this.dialer = dialer;
  }

  /** The member's admin service, for one call. */
  public AdminServiceGrpc.AdminServiceBlockingStub admin(Membership.Member member) {
    return AdminServiceGrpc.newBlockingStub(channel(member))
        .withDeadlineAfter(ASK_MILLIS, TimeUnit.MILLISECONDS);
  }

  ManagedChannel channel(Membership.Member member) {
    return channels.computeIfAbsent(member.raftId(), id -> dialer.dial(member.place().rpc()));
  }

  @Override
  public void close() {
    channels.values().forEach(ManagedChannel::shutdownNow);
  }
}
