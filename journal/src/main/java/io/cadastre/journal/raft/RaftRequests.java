package io.cadastre.journal.raft;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.apply.PendingEntry;
import io.cadastre.journal.raft.Journal.SubmitException;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.LeaderSteppingDownException;
import org.apache.ratis.protocol.exceptions.ResourceUnavailableException;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.protocol.exceptions.TimeoutIOException;
import org.apache.ratis.server.RaftServer;

/**
 * Sends this member's client requests to its own Ratis server, in process and without retries.
 * Thread-safe.
 */
final class RaftRequests {
  private static final long ADMIN_TIMEOUT_MILLIS = 60_000;

  private final RaftServer server;
  private final RaftGroupId groupId;
  private final RaftPeerId selfId;
  private final ClientId clientId = ClientId.randomId();
  private final AtomicLong callIds = new AtomicLong();

  RaftRequests(RaftServer server, RaftGroupId groupId, RaftPeerId selfId) {
    this.server = server;
    this.groupId = groupId;
    this.selfId = selfId;
  }

  /** Appends an entry, as {@link Journal#submit} describes. */
  CompletableFuture<Void> submit(PendingEntry pending) {
    RaftClientRequest request =
        RaftClientRequest.newBuilder()
            .setClientId(clientId)
            .setServerId(selfId)
            .setGroupId(groupId)
            .setCallId(callIds.incrementAndGet())
            .setMessage(new EntryMessage(pending))
            .setType(RaftClientRequest.writeRequestType())
            .build();
    CompletableFuture<RaftClientReply> reply;
    try {
      // Submit to the division, because the server would switch to a thread pool and wait there.
      // Look it up each time, because a single master may lead before its start has returned.
      reply =
          ((RaftClientAsynchronousProtocol) server.getDivision(groupId))
              .submitClientRequestAsync(request);
    } catch (IOException | RuntimeException e) {
      reply = CompletableFuture.failedFuture(e);
    }
    CompletableFuture<Void> outcome = new CompletableFuture<>();
    reply.whenComplete((answer, failure) -> {
      Throwable cause = failure != null ? failure : answer.getException();
      if (cause == null) {
        outcome.complete(null);
      } else {
        outcome.completeExceptionally(submitFailure(cause));
      }
    });
    return outcome;
  }

  private static SubmitException submitFailure(Throwable cause) {
    Throwable root = cause;
    while (root instanceof CompletionException && root.getCause() != null) {
      root = root.getCause();
    }
    boolean notInLog =
        root instanceof ResourceUnavailableException
            || root instanceof LeaderNotReadyException
            || root instanceof LeaderSteppingDownException
            || root instanceof ServerNotReadyException;
    return new SubmitException(notInLog, root);
  }

  /**
   * Takes a snapshot and waits for it.
   *
   * @throws MetadataException UNAVAILABLE if no snapshot was taken
   */
  void takeSnapshot() {
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ADMIN_TIMEOUT_MILLIS);
    while (true) {
      try {
        requestSnapshot();
        return;
      } catch (IOException e) {
        // Ratis never cancels a request's timer, which then fails whichever request is pending.
        boolean earlierTimer = e instanceof TimeoutIOException && System.nanoTime() - end < 0;
        if (!earlierTimer) {
          throw new MetadataException(
              ErrorCode.UNAVAILABLE, "No snapshot was taken: " + e.getMessage(), e);
        }
      }
    }
  }

  private void requestSnapshot() throws IOException {
    RaftClientReply reply =
        server.snapshotManagement(
            SnapshotManagementRequest.newCreate(
                clientId, selfId, groupId, callIds.incrementAndGet(), ADMIN_TIMEOUT_MILLIS, 1));
    if (!reply.isSuccess()) {
      throw reply.getException();
    }
  }
}
