package io.cadastre.journal.apply;

import com.google.protobuf.InvalidProtocolBufferException;
import io.cadastre.journal.record.proto.OpenIntent;
import io.cadastre.journal.record.proto.UpdateIntent;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.StoreBatch;

/** Changes the rows of open intents. For the applier. */
final class IntentRows {
  private IntentRows() {}

  /** A cancellation holds no lock of the intent, so it can arrive after the intent's end. */
  static void update(StoreBatch batch, UpdateIntent update) {
    byte[] key = KeyLayout.operation(update.getClient(), update.getSequence());
    byte[] row = batch.get(Family.INTENTS, key);
    if (row == null) {
      return;
    }
    OpenIntent.Builder intent = parse(row).toBuilder();
    if (update.hasProgress()) {
      intent.setProgress(update.getProgress());
    }
    if (!update.getCancelledBy().isEmpty()) {
      intent.setCancelledBy(update.getCancelledBy());
    }
    batch.put(Family.INTENTS, key, intent.build().toByteArray());
  }

  static OpenIntent parse(byte[] row) {
    try {
      return OpenIntent.parseFrom(row);
    } catch (InvalidProtocolBufferException e) {
      throw new ApplyException("A stored intent cannot be parsed: " + e.getMessage());
    }
  }
}
