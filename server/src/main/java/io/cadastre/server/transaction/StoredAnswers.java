package io.cadastre.server.transaction;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.cadastre.core.api.ErrorInfos;
import io.cadastre.core.api.proto.Done;
import io.cadastre.core.api.proto.ErrorInfo;
import io.cadastre.core.api.proto.OperationId;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.record.proto.OperationAnswer;

/**
 * The stored form of a call's answer: a success or an error, with the user and request that it
 * belongs to. Stateless.
 *
 * <p>The request digest of a stored error has one extra byte. During a rolling upgrade the leader
 * may run a release that stores only successes. That leader finds a different digest and refuses
 * the id, instead of reporting a success.
 */
public final class StoredAnswers {
  /** An error may quote its request, and must still fit into a journal entry. */
  private static final int MAX_ERROR_BYTES = 16 << 10;

  private static final int SHORTENED_MESSAGE_CHARS = 1_000;
  private static final ByteString ERROR_MARK = ByteString.copyFromUtf8("E");

  private StoredAnswers() {}

  /** The row for a call that has an operation id. */
  static OperationAnswer row(CallContext call, Done done) {
    OperationId id = call.operationId();
    ByteString digest = ByteString.copyFrom(call.digest());
    return OperationAnswer.newBuilder()
        .setClient(id.getClient())
        .setSequence(id.getSequence())
        .setMintedMillis(id.getMintedMillis())
        .setUser(call.caller().user())
        .setRequestDigest(done.hasStoredError() ? digest.concat(ERROR_MARK) : digest)
        .setDone(done.toByteString())
        .build();
  }

  /** The row of a planned success, changed to hold an error instead. */
  static OperationAnswer failed(OperationAnswer planned, MetadataException error) {
    return planned.toBuilder()
        .setRequestDigest(planned.getRequestDigest().concat(ERROR_MARK))
        .setDone(of(error).toByteString())
        .build();
  }

  /** The row of a planned success, with a notice for the caller. */
  static OperationAnswer withNotice(OperationAnswer planned, String notice) {
    return planned.toBuilder()
        .setDone(done(planned).toBuilder().setNotice(notice).build().toByteString())
        .build();
  }

  /** An error as an answer that can be stored. */
  public static Done of(MetadataException error) {
    // The master that repeats the answer derives the advice from the code again.
    ErrorInfo info = ErrorInfos.toProto(error).toBuilder().clearRetry().clearOutcome().build();
    if (info.getSerializedSize() > MAX_ERROR_BYTES) {
      String message = info.getMessage();
      int end = Math.min(message.length(), SHORTENED_MESSAGE_CHARS);
      ErrorInfo.Builder shortened =
          info.toBuilder().clearContext().setMessage(message.substring(0, end) + "...");
      if (error.context().containsKey(ErrorInfos.GIVEN_UP)) {
        shortened.addContextBuilder().setKey(ErrorInfos.GIVEN_UP);
      }
      info = shortened.build();
    }
    return Done.newBuilder().setStoredError(info).build();
  }

  /** The digest of the request that got this answer. */
  static byte[] requestDigest(OperationAnswer row, Done done) {
    ByteString digest = row.getRequestDigest();
    return digest
        .substring(0, digest.size() - (done.hasStoredError() ? ERROR_MARK.size() : 0))
        .toByteArray();
  }

  static Done done(OperationAnswer row) {
    try {
      return Done.parseFrom(row.getDone());
    } catch (InvalidProtocolBufferException e) {
      throw corrupt(e);
    }
  }

  /** A row of the table. */
  public static OperationAnswer parse(byte[] row) {
    try {
      return OperationAnswer.parseFrom(row);
    } catch (InvalidProtocolBufferException e) {
      throw corrupt(e);
    }
  }

  private static MetadataException corrupt(InvalidProtocolBufferException cause) {
    return new MetadataException(ErrorCode.CORRUPT, "A stored answer cannot be parsed", cause);
  }
}
