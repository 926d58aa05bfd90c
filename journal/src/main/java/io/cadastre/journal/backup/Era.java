package io.cadastre.journal.backup;

import java.util.List;

/**
 * A part of a log in which cluster time never goes back. Each repair that sets the time back begins
 * a new one.
 *
 * @param first the Raft index of its first entry
 * @param millis the cluster time at that entry
 */
public record Era(long first, long millis) {
  /** The era before the first repair. */
  public static final Era FIRST = new Era(0, 0);

  /**
   * The era that a time refers to. If cluster time has passed it more than once, that is the last
   * one, because the earlier clocks were wrong.
   *
   * @param eras in the order of the log
   */
  public static Era ofTime(List<Era> eras, long millis) {
    return eras.stream().filter(era -> era.millis <= millis).reduce(FIRST, (older, era) -> era);
  }

  /**
   * The era of an entry.
   *
   * @param eras in the order of the log
   */
  public static Era ofIndex(List<Era> eras, long raftIndex) {
    return eras.stream().filter(era -> era.first <= raftIndex).reduce(FIRST, (older, era) -> era);
  }

  public boolean isAfter(Era other) {
    return first > other.first;
  }
}
