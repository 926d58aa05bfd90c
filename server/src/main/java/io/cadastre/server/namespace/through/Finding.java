package io.cadastre.server.namespace.through;

import io.cadastre.server.transaction.effects.Conclusion;
import java.util.function.Supplier;

/** What a store's state says of an open intent. */
public sealed interface Finding {
  /** The store has made the change. */
  record Done(Conclusion conclusion) implements Finding {}

  /** The store has made no part of it. That is final only if no request can still arrive. */
  record NotDone() implements Finding {}

  /**
   * The store has made a part, or it is not proven that all requests have arrived.
   *
   * @param forward makes the rest, on a store thread
   */
  record Half(Supplier<Finding> forward) implements Finding {}

  /**
   * The change can be completed now, although an earlier leader's request may still arrive.
   *
   * @param repetition makes the rest, on a store thread. Only its result {@link Done} is final
   */
  record Repeatable(Supplier<Finding> repetition) implements Finding {}

  /** The change cannot be completed, or another program has changed its paths since. */
  record GivenUp(Conclusion conclusion, String reason) implements Finding {}

  /** The store does not respond. */
  record Unknown(String reason) implements Finding {}
}
