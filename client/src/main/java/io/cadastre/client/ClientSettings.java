package io.cadastre.client;

import io.cadastre.core.api.FrameLimits;
import io.cadastre.core.config.HostPort;
import io.cadastre.core.time.TimeSource;
import io.cadastre.core.tls.ReloadingTls;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * All settings of a client; made by {@link MetadataClient.Builder}.
 *
 * @param masters client addresses, host:port, at least one
 * @param caller who calls unless a view of the client says otherwise
 * @param clusterId the cluster that must answer; empty: any
 * @param oldestRelease masters of older releases are not used
 * @param callTimeout how long a call may take in all, retries included
 * @param probeTimeout how long one question "who leads?" to one master may take
 * @param probePause pause between two questions to one master while nobody leads; up to four times
 *     that if it cannot be reached
 * @param silentAfter when the leader has said nothing for this long with calls outstanding, all
 *     masters are asked who leads
 * @param retry back-off and attempts
 * @param maxOutstanding calls queued and unanswered beyond which a new one is refused as BUSY
 * @param maxFrameCalls calls in one frame
 * @param maxFrameBytes bytes in one frame; a single larger call goes alone
 * @param listPrefetchPages pages of a listing that may lie unread in this process
 * @param callbackExecutor where futures complete; null: on the client's own I/O thread, where a
 *     callback must not block
 * @param tls empty: in clear
 * @param token shown with each call and stream; empty: none
 * @param time paces the reads that move to the leader
 */
record ClientSettings(
    List<String> masters,
    CallerIdentity caller,
    String clusterId,
    String oldestRelease,
    Duration callTimeout,
    Duration probeTimeout,
    Duration probePause,
    Duration silentAfter,
    RetrySettings retry,
    int maxOutstanding,
    int maxFrameCalls,
    int maxFrameBytes,
    int listPrefetchPages,
    Executor callbackExecutor,
    Optional<ReloadingTls> tls,
    Optional<TokenCredentials> token,
    TimeSource time) {
  /** The largest answer that is taken from a master, in bytes. */
  static final int MAX_INBOUND_BYTES = 64 << 20;

  ClientSettings {
    masters =
        masters.stream().map(master -> MasterAddress.parse(master).toString()).distinct().toList();
    Checks.require(!masters.isEmpty(), "masters", "at least one host:port expected");
    for (String master : masters) {
      HostPort address = MasterAddress.parse(master);
      if (token.isPresent()) {
        TokenCredentials.checkAddress(address, tls.isPresent());
      }
    }
    Checks.require(token.isPresent() || !caller.user().isEmpty(), "user", "must not be empty");
    positive(callTimeout, "callTimeout");
    positive(probeTimeout, "probeTimeout");
    positive(probePause, "probePause");
    positive(silentAfter, "silentAfter");
    Checks.require(maxOutstanding > 0, "maxOutstanding", "1 or more calls expected");
    Checks.require(
        maxFrameCalls > 0 && maxFrameCalls <= FrameLimits.MAX_CALLS,
        "maxFrameCalls",
        "1 to " + FrameLimits.MAX_CALLS + " calls expected");
    Checks.require(maxFrameBytes > 0, "maxFrameBytes", "1 or more bytes expected");
    Checks.require(listPrefetchPages > 0, "listPrefetchPages", "1 or more pages expected");
  }

  static void positive(Duration duration, String field) {
    Checks.require(
        !duration.isNegative() && !duration.isZero() && duration.toDays() < 24,
        field,
        "more than 0 and less than 24 days expected");
  }
}
