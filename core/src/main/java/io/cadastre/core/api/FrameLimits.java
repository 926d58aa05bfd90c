package io.cadastre.core.api;

/** What client and master have agreed on for the frames of a pipeline. */
public final class FrameLimits {
  /** Most calls of a request frame; a master ends the stream that sends more. */
  public static final int MAX_CALLS = 4_096;

  /** Most entries of one {@code RestoreEntries} call. */
  public static final int MAX_RESTORED_ENTRIES = 2_000;

  /** The paths in one {@code Invalidate} call. */
  public static final int MAX_INVALIDATED_PATHS = 1_000;

  /** The paths in one call on a batch of files. */
  public static final int MAX_BATCH_PATHS = 1_000;

  /** The size of those paths. The call's journal entry has each path several times. */
  public static final int MAX_BATCH_BYTES = 100_000;

  private FrameLimits() {}
}
