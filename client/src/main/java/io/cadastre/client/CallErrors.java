package io.cadastre.client;

import io.cadastre.core.api.ClusterEpoch;
import io.cadastre.core.api.ErrorInfos;
import io.cadastre.core.api.proto.ServedAt;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.error.RetryAdvice;
import java.util.List;

/** The errors that the client itself makes, and how they carry the last one of a master. */
final class CallErrors {
  private static final RetryAdvice WAITED_ENOUGH =
      new RetryAdvice(RetryAdvice.Retry.NEVER, RetryAdvice.Outcome.ATTEMPT_FAILED);

  private CallErrors() {}

  static MetadataException closed() {
    return new MetadataException(ErrorCode.UNAVAILABLE, "The client is closed");
  }

  static MetadataException busy(int maxOutstanding) {
    return new MetadataException(
            ErrorCode.BUSY,
            "Too many calls are in flight in this client; wait for responses before sending"
                + " more")
        .with("maxOutstanding", maxOutstanding);
  }

  /**
   * No address can be that of a master that works now. Waiting is over with that, as with the
   * call's time: the code is that of a deadline, which nobody tries again behind the caller's back.
   *
   * @param troubles each address with its trouble
   */
  static MetadataException nobody(List<String> troubles) {
    return new MetadataException(
            ErrorCode.DEADLINE_EXCEEDED, "No master answers: " + String.join(", ", troubles))
        .withAdvice(WAITED_ENOUGH);
  }

  static MetadataException noLeader(String lastWords) {
    return new MetadataException(
            ErrorCode.UNAVAILABLE,
            "No leader is reachable; check that a majority of the masters is running and"
                + " that their addresses are correct")
        .with("masters", lastWords);
  }

  /** Every master that this client knows belongs to a history that it must not use. */
  static MetadataException onlyOtherEpochs(ClusterEpoch seen, ClusterEpoch served) {
    return new MetadataException(
        ErrorCode.EPOCH_CHANGED,
        "This client has seen "
            + seen.text()
            + ", but its masters serve "
            + served.text()
            + ". Give it the addresses of the recovered masters. If the recovery was undone,"
            + " or the cluster was recovered after the session began, start a new session"
            + " with a new client");
  }

  /** Two leaders of one epoch have different histories. */
  static MetadataException recoveredTwice(Leader one, Leader other) {
    return new MetadataException(
        ErrorCode.EPOCH_CHANGED,
        "The cluster was recovered twice: "
            + one.master().address()
            + " and "
            + other.master().address()
            + " lead different Raft groups in the same epoch. Stop the masters of one group;"
            + " see \"Old masters after a recovery\" in docs/operating/recovery.md");
  }

  static MetadataException olderLeader(MasterChannel leader, String version, String needed) {
    return new MetadataException(
        ErrorCode.UNSUPPORTED,
        "The leader "
            + leader.address()
            + " runs release "
            + version
            + ", but this client needs "
            + needed
            + " or later. Upgrade the cluster first, or use the client of its release");
  }

  static MetadataException leftEpoch(MasterChannel master) {
    return new MetadataException(
            ErrorCode.UNAVAILABLE,
            "The cluster was recovered, and this master belongs to the old epoch")
        .with("master", master.address());
  }

  static MetadataException servedBeforeRecovery(ServedAt served) {
    return new MetadataException(
        ErrorCode.UNAVAILABLE,
        "The master answered in epoch " + served.getEpoch() + ", which a recovery has replaced");
  }

  /** A read has to wait: see {@link LeaderShare}. */
  static MetadataException leaderSpared() {
    return new MetadataException(
        ErrorCode.UNAVAILABLE,
        "The other masters are not serving reads, and the client is moving its reads to"
            + " the leader gradually");
  }

  /**
   * @param replaced whether another one leads in its place
   */
  static MetadataException silent(MasterChannel master, boolean replaced) {
    return new MetadataException(
            ErrorCode.UNAVAILABLE,
            "The master stopped responding"
                + (replaced ? ", and another master is the leader" : ""))
        .with("master", master.address());
  }

  static MetadataException deadline(MetadataException last) {
    return withLast(
        new MetadataException(
            ErrorCode.DEADLINE_EXCEEDED,
            "No answer within the call's timeout; nothing was changed"),
        last);
  }

  static MetadataException readDeadline(MetadataException last) {
    return withLast(
        new MetadataException(ErrorCode.DEADLINE_EXCEEDED, "No answer within the call's timeout"),
        last);
  }

  /**
   * What an error of a master that does not lead means: if that one lacks a token, the leader may
   * know it.
   */
  static MetadataException ofReplica(MetadataException error) {
    return error.context().containsKey(ErrorInfos.UNKNOWN_TOKEN)
        ? new MetadataException(ErrorCode.UNAVAILABLE, error.getMessage(), error)
        : error;
  }

  static MetadataException outcomeUnknown(MetadataException last) {
    return withLast(
        new MetadataException(
            ErrorCode.OUTCOME_UNKNOWN,
            "It is not known whether the operation took effect; check before you retry"),
        last);
  }

  static MetadataException stalled(String progress) {
    return new MetadataException(
            ErrorCode.OUTCOME_UNKNOWN,
            "The change has not advanced within the call's timeout ("
                + progress
                + "). The cluster keeps trying; `cadastre fs tasks` shows its progress")
        .with(ErrorInfos.PROGRESS, progress);
  }

  static MetadataException interrupted(boolean mutation) {
    return mutation
        ? new MetadataException(
            ErrorCode.OUTCOME_UNKNOWN, "Interrupted while waiting; the operation may take effect")
        : new MetadataException(ErrorCode.UNAVAILABLE, "Interrupted while waiting for the answer");
  }

  private static MetadataException withLast(MetadataException error, MetadataException last) {
    if (last == null) {
      return error;
    }
    error.with("last error", last.code() + ": " + last.getMessage());
    last.context().forEach((key, value) -> error.with("last " + key, value));
    return error;
  }
}
