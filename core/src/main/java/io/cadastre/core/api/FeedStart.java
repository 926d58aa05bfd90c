package io.cadastre.core.api;

/** The values that a reader of a feed passes in place of a position. */
public final class FeedStart {
  /** Only the changes from now on. */
  public static final String NOW = "now";

  /** All existing entries, and their changes from then on. */
  public static final String EXISTING = "existing";

  /** All changes that the feed retains. */
  public static final String OLDEST = "oldest";

  private FeedStart() {}

  public static boolean isStart(String from) {
    return from.equals(NOW) || from.equals(EXISTING) || from.equals(OLDEST);
  }
}
