package io.cadastre.journal.apply;

import com.google.protobuf.InvalidProtocolBufferException;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.token.KnownToken;
import io.cadastre.core.token.TokenTable;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.JournalRecord.KindCase;
import io.cadastre.journal.record.proto.PutToken;
import io.cadastre.journal.record.proto.RemoveToken;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.journal.store.RowReader;
import io.cadastre.journal.store.StoreBatch;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * The access tokens: the family `tokens`. A key is a token id in UTF-8, and a value is a {@link
 * PutToken}. A recovered cluster keeps the tokens that were not revoked; a clone starts by removing
 * them.
 */
public final class TokenRows extends ReplicatedTable<TokenTable> {
  public static final TokenRows TABLE = new TokenRows();

  private TokenRows() {
    super(
        OldLevels.TOKENS,
        Set.of(KindCase.PUT_TOKEN, KindCase.REMOVE_TOKEN),
        Family.TOKENS,
        PutToken.parser());
  }

  /** The record that adds or replaces a token. */
  public static JournalRecord put(PutToken token) {
    return JournalRecord.newBuilder().setPutToken(token).build();
  }

  /** The record that removes a token, if it exists. */
  public static JournalRecord remove(String id) {
    return JournalRecord.newBuilder().setRemoveToken(RemoveToken.newBuilder().setId(id)).build();
  }

  /** The records that remove all tokens, in the order of their ids. */
  public static List<JournalRecord> removeAll(RowReader store) {
    return TABLE.load(store).all().stream().map(token -> remove(token.id())).toList();
  }

  @Override
  void apply(JournalRecord record, StoreBatch batch, ClusterState state) {
    if (record.hasRemoveToken()) {
      batch.delete(Family.TOKENS, key(record.getRemoveToken().getId()));
      return;
    }
    PutToken token = record.getPutToken();
    if (token.getId().isEmpty()) {
      throw new ApplyException("PutToken without an id", state.stateIndex());
    }
    batch.put(Family.TOKENS, key(token.getId()), token.toByteArray());
  }

  /** Moves the validity of each token that was created after this time back, to begin at it. */
  static void redate(StoreBatch batch, long nowMillis) {
    try (RowCursor rows = batch.stored(Family.TOKENS)) {
      for (; rows.valid(); rows.next()) {
        PutToken token = PutToken.parseFrom(rows.value());
        long ahead = token.getCreatedMillis() - nowMillis;
        if (ahead > 0) {
          PutToken.Builder moved = token.toBuilder().setCreatedMillis(nowMillis);
          if (token.getExpiresMillis() != Long.MAX_VALUE) {
            moved.setExpiresMillis(token.getExpiresMillis() - ahead);
          }
          batch.put(Family.TOKENS, rows.key(), moved.build().toByteArray());
        }
      }
    } catch (InvalidProtocolBufferException e) {
      throw new ApplyException("A stored token cannot be parsed: " + e.getMessage());
    }
  }

  @Override
  TokenTable load(RowReader store) {
    List<KnownToken> tokens = new ArrayList<>();
    try (RowCursor rows = store.scan(Family.TOKENS, new byte[0], null)) {
      for (; rows.valid(); rows.next()) {
        PutToken row = PutToken.parseFrom(rows.value());
        tokens.add(
            new KnownToken(
                row.getId(),
                row.getDigest(),
                row.getUser(),
                row.getGroupsList(),
                row.getCreatedBy(),
                row.getCreatedMillis(),
                row.getExpiresMillis()));
      }
    } catch (InvalidProtocolBufferException e) {
      throw new MetadataException(ErrorCode.CORRUPT, "A stored token cannot be parsed", e);
    }
    return TokenTable.of(tokens);
  }

  private static byte[] key(String id) {
    return id.getBytes(StandardCharsets.UTF_8);
  }
}
