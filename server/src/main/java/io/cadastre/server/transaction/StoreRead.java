package io.cadastre.server.transaction;

import io.cadastre.server.transaction.effects.Conclusion;
import io.cadastre.server.transaction.effects.Ending;

/** Only reads a store, so it needs no intent, and a failure leaves nothing to settle. */
public non-sealed interface StoreRead extends StoreChange {
  /**
   * Reads the store. Blocks, up to the store's own deadline for each request.
   *
   * @throws io.cadastre.core.error.MetadataException if the operation fails
   */
  Result read(StoreCall call);

  /** The effect, which may depend on the store's responses, and what else they have shown. */
  record Result(Effect effect, Conclusion conclusion) {
    /** An effect from which nothing else follows. */
    public Result(Effect effect) {
      this(effect, Conclusion.of(Ending.CONFIRMED));
    }
  }
}
