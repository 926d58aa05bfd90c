package io.cadastre.journal.backup;

/** Gets the progress of long work, every few thousand rows, on any thread that works. */
public interface Progress {
  Progress NONE = (what, done, all) -> {};

  /**
   * @param what is being done, in words: "saving"
   * @param done rows
   * @param all rows, about; 0 if nobody knows
   */
  void at(String what, long done, long all);

  /** As above, for work that is counted in another unit, such as "entries". */
  default void at(String what, long done, long all, String unit) {
    at(what, done, all);
  }
}
