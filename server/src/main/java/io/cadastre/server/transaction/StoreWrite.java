package io.cadastre.server.transaction;

import io.cadastre.journal.record.proto.OpenIntent;
import io.cadastre.server.transaction.effects.Conclusion;
import java.util.Optional;

/** Changes a store, after its intent was journaled and the leader's lease was found valid. */
public non-sealed interface StoreWrite extends StoreChange {
  /** The intent, without its operation id and its effect. No I/O. */
  OpenIntent.Builder intent();

  /** What the change does to the namespace, before the store's statuses are known. No I/O. */
  Effect plannedEffect();

  /**
   * Changes the store. Blocks, up to the store's own deadline for each request.
   *
   * @throws io.cadastre.core.error.MetadataException if the store certainly changed nothing
   * @throws OutcomeUnknownException if it may have changed something
   */
  Conclusion execute(StoreCall call);

  /**
   * If present, these run instead of {@link #execute}. They must be present if the intent has a
   * progress. No I/O.
   */
  default Optional<Steps> steps() {
    return Optional.empty();
  }

  /**
   * The same operation without an intent, for a plan that leaves nothing to change in the store.
   */
  default StoreRead asRead() {
    return new StoreRead() {
      @Override
      public long mountId() {
        return StoreWrite.this.mountId();
      }

      @Override
      public Result read(StoreCall call) {
        return new Result(plannedEffect(), execute(call));
      }

      @Override
      public String toString() {
        return StoreWrite.this.toString();
      }
    };
  }
}
