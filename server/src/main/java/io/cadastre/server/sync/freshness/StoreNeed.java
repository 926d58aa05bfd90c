package io.cadastre.server.sync.freshness;

/**
 * What a read needs of the store before it is answered.
 *
 * @param refresh whether what is known is compared too, or only what is missing is loaded
 * @param scope how much of it a run has to look at
 * @param loaded whether what the read wants was ever loaded
 * @param staleReason if nothing is needed: why the answer may be stale all the same, or empty
 * @param state of the read's own path; null if that is not on a mount, or lies below a file
 */
public record StoreNeed(
    boolean needed,
    boolean refresh,
    Scope scope,
    boolean loaded,
    String staleReason,
    PathState state) {
  public static final StoreNeed NOTHING =
      new StoreNeed(false, false, Scope.INVALID, true, "", null);

  /** What a run over a path looks at. */
  public enum Scope {
    /** What was said to differ: all else is fresh enough. */
    INVALID,
    /** What was not compared recently enough. */
    DUE,
    /** All of it, as all of it was said to differ. */
    ALL;

    static Scope of(boolean old, Freshness.Invalid invalid) {
      return switch (invalid) {
        case NOTHING -> DUE;
        case INSIDE -> old ? DUE : INVALID;
        case ALL -> ALL;
      };
    }
  }

  /** What a read needs that also covers another mount, below its path. */
  public StoreNeed and(StoreNeed other) {
    return new StoreNeed(
        needed || other.needed,
        refresh || other.refresh,
        scope.compareTo(other.scope) > 0 ? scope : other.scope,
        loaded && other.loaded,
        staleReason.isEmpty() ? other.staleReason : staleReason,
        state);
  }
}
