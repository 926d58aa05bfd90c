package io.cadastre.journal.raft;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/** Every setting of Ratis that differs from its default, with the reason. */
final class RatisProperties {
  private RatisProperties() {}

  static RaftProperties of(RaftSettings settings, int raftPort) {
    RaftProperties p = new RaftProperties();
    RpcType type = new CadastreRpcType();
    RaftConfigKeys.Rpc.setType(p, type);
    RaftServerConfigKeys.setStorageDir(p, List.of(settings.storageDirectory().toFile()));
    elections(p, settings);
    log(p, settings);
    reads(p, settings);
    network(p, settings, raftPort);
    return p;
  }

  private static void elections(RaftProperties p, RaftSettings settings) {
    TimeDuration min = millis(settings.electionTimeoutMin().toMillis());
    TimeDuration max = millis(settings.electionTimeoutMax().toMillis());
    RaftServerConfigKeys.Rpc.setTimeoutMin(p, min);
    RaftServerConfigKeys.Rpc.setTimeoutMax(p, max);
    RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(p, min);
    // A wide range lets a leader outlast pauses; a cluster that starts has none to wait for.
    RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(p, TimeDuration.min(max, min.multiply(2)));
    // The default of 10 s would keep a leader that lost its quorum for a moment, and has the
    // longest log, from standing.
    RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(
        p, millis(3 * settings.electionTimeoutMax().toMillis()));
    RaftServerConfigKeys.Rpc.setSlownessTimeout(p, TimeDuration.valueOf(60, TimeUnit.SECONDS));
    // By default Ratis shuts down after a pause of one minute. The lease makes any pause safe.
    RaftServerConfigKeys.setCloseThreshold(p, TimeDuration.valueOf(3_650, TimeUnit.DAYS));

    // How long a new voter may be silent before the change that takes it in fails. The default, a
    // few election timeouts, is over before a busy machine has made its first connection.
    RaftServerConfigKeys.setStagingTimeout(p, TimeDuration.valueOf(10, TimeUnit.SECONDS));
  }

  private static void log(RaftProperties p, RaftSettings settings) {
    // Entries are packed by us, so many of them share one fsync already.
    RaftServerConfigKeys.Log.setSegmentSizeMax(p, SizeInBytes.valueOf(settings.segmentBytes()));
    RaftServerConfigKeys.Log.setPreallocatedSize(
        p, SizeInBytes.valueOf(Math.min(4L << 20, settings.segmentBytes())));
    RaftServerConfigKeys.Log.setForceSyncNum(p, 1024);
    RaftServerConfigKeys.Log.setWriteBufferSize(p, SizeInBytes.valueOf("8MB"));
    RaftServerConfigKeys.Log.setSegmentCacheNumMax(p, 2);
    RaftServerConfigKeys.Log.setSegmentCacheSizeMax(p, SizeInBytes.valueOf("64MB"));
    // Off, appends of one connection are put into the log as they arrive. On, Ratis acknowledges
    // entries that it does not have; see AppendGuard, which relies on this.
    RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(p, false);
    // An entry per commit advance would double the indexes used.
    RaftServerConfigKeys.Log.setLogMetadataEnabled(p, false);
    RaftServerConfigKeys.Log.setUnsafeFlushEnabled(p, !settings.fsync());
    RaftServerConfigKeys.Log.Appender.setBufferByteLimit(p, SizeInBytes.valueOf("4MB"));
    RaftServerConfigKeys.Log.Appender.setWaitTimeMin(p, millis(0));
    // Pauses after errors: how long, and how often. By default they grow to 5 s, and nothing ends
    // one early: a follower that was away for half a minute hears no leader for 10 s more.
    // They are short for the first seconds, in which a restarted follower comes back.
    RaftServerConfigKeys.Log.Appender.setRetryPolicy(p, "1ms,10, 100ms,100, 1s,1000000000");
    // Purge behind a snapshot as far as PurgeLimit says; Ratis' own rule is to wait for each member
    // that it has heard of. Whole segments go, so there is no need for a gap on top.
    RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(p, true);
    RaftServerConfigKeys.Log.setPurgeGap(p, 1);
    RaftServerConfigKeys.Log.setPurgePreservationLogNum(p, settings.preservedEntries());
    // A leader tells a member that the log does not reach back to it, and sends nothing.
    RaftServerConfigKeys.Log.Appender.setInstallSnapshotEnabled(p, false);
    // Snapshots are triggered by entries, bytes and time, by SnapshotTrigger.
    RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(p, false);
    RaftServerConfigKeys.Snapshot.setTriggerWhenStopEnabled(p, false);
  }

  private static void reads(RaftProperties p, RaftSettings settings) {
    // Followers hear of a commit only when this leader shows it. Else a read here could go back
    // behind what a follower has shown before.
    RaftServerConfigKeys.Read.ReadIndex.setType(
        p,
        settings.commitCap()
            ? RaftServerConfigKeys.Read.ReadIndex.Type.APPLIED_INDEX
            : RaftServerConfigKeys.Read.ReadIndex.Type.COMMIT_INDEX);
    // Reads go to the store behind LeaseClock; Ratis' own lease is on all the same.
    RaftServerConfigKeys.Read.setOption(p, RaftServerConfigKeys.Read.Option.LINEARIZABLE);
    RaftServerConfigKeys.Read.setLeaderLeaseEnabled(p, settings.lease());

    // Every applied entry leaves a reply on every peer for this long. Idempotency is ours, in the
    // operations family.
    RaftServerConfigKeys.RetryCache.setExpiryTime(p, TimeDuration.valueOf(5, TimeUnit.SECONDS));
  }

  private static void network(RaftProperties p, RaftSettings settings, int raftPort) {
    GrpcConfigKeys.Server.setHost(p, settings.bindAddress());
    GrpcConfigKeys.Server.setPort(p, raftPort);
    // Whoever reaches Ratis' client or admin service could write the log. Ports other than the Raft
    // port take them off it; UnreachableServices sees to it that nothing listens on these.
    int noPort = raftPort == 1 ? 2 : 1;
    GrpcConfigKeys.Client.setPort(p, noPort);
    GrpcConfigKeys.Admin.setPort(p, noPort);
    GrpcConfigKeys.setMessageSizeMax(p, SizeInBytes.valueOf("64MB"));
    GrpcConfigKeys.Server.setHeartbeatChannel(p, true);
  }

  private static TimeDuration millis(long value) {
    return TimeDuration.valueOf(value, TimeUnit.MILLISECONDS);
  }
}
