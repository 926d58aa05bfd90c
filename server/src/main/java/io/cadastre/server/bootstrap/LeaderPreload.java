package io.cadastre.server.bootstrap;

import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.CreateDirectory;
import io.cadastre.journal.raft.RaftJournal;
import io.cadastre.server.namespace.RequestDigest;

/**
 * Runs the slowest one-time initializations of a leader while this master is still a follower.
 * Otherwise writers wait for them when it first takes over. Both are protobuf's reflection: the
 * master and Ratis each have a copy of that library. Changes no state.
 */
final class LeaderPreload {
  private LeaderPreload() {}

  static void run() {
    CreateDirectory.Builder mkdir = CreateDirectory.newBuilder().setPath("/");
    RequestDigest.of(CallRequest.newBuilder().setCreateDirectory(mkdir).build());
    RaftJournal.preload();
  }
}
