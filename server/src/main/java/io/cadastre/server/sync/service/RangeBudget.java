package io.cadastre.server.sync.service;

import io.cadastre.core.api.KeyLimits;
import io.cadastre.journal.store.TotalsRow;
import io.cadastre.server.sync.freshness.PatternStep;
import io.cadastre.server.sync.freshness.PatternStep.Match;
import java.util.List;

/**
 * Decides which neighboring directories of one pattern share a flat listing. Each would otherwise
 * take at least one request. A directory can be much larger than is known, so a range may take only
 * the requests that earlier ranges have saved. The pattern then never costs more than its single
 * directories and the first credit. Used by one thread at a time.
 */
final class RangeBudget {
  /** A range needs a key after its end in the same page, and leaves room for new keys. */
  static final long PAGE_KEYS = KeyLimits.MAX_KEYS * 95L / 100;

  /** In place of a size: the directory must not be in a range. */
  static final long ALONE = Integer.MAX_VALUE;

  /** The pages of a range are requested one after the other, and single directories are not. */
  private static final int MAX_PAGES = 16;

  private static final int FIRST_GUESS_FILES = 40;

  private long credit;
  private long guessedFiles = FIRST_GUESS_FILES;

  /**
   * @param end the index after its last directory
   * @param maxPages where its listing gives up
   */
  record Range(int end, int maxPages) {}

  /**
   * @param guesses whether directories that were never listed may be in a range
   */
  RangeBudget(boolean guesses) {
    this.credit = guesses ? 2 : 2 * MAX_PAGES;
  }

  boolean isSpent() {
    return credit < 2;
  }

  /** The keys to expect in a subtree that may not be loaded. Its neighbors are probably alike. */
  long guess(TotalsRow known) {
    guessedFiles = Math.max(guessedFiles, known.files() / (known.directories() + 1));
    return Math.max(PatternStep.keys(known), (known.directories() + 1) * guessedFiles);
  }

  /** The size of the directory at an index. */
  interface Sizes {
    long keys(int index);
  }

  /** The longest range that begins at an index; null if it would save too little. */
  Range plan(List<Match> matches, int start, Sizes sizes) {
    // Half of the credit is for markers and new keys.
    long maxKeys = Math.min(credit / 2, MAX_PAGES) * PAGE_KEYS;
    long keys = 0;
    int end = start;
    for (; end < matches.size(); end++) {
      long between = end == start ? 0 : matches.get(end).keysBefore();
      long more = between + sizes.keys(end);
      if (more >= PAGE_KEYS || keys + more > maxKeys) {
        break;
      }
      keys += more;
    }
    long pages = (keys + PAGE_KEYS - 1) / PAGE_KEYS;
    int directories = end - start;
    return directories > pages + 1
        ? new Range(end, (int) Math.min(Math.min(credit, directories), 2 * pages + 2))
        : null;
  }

  void completed(int directories, long requests, long files) {
    credit += directories - requests;
    guessedFiles = Math.max(1, files / directories);
  }

  void wasted(long requests) {
    credit -= Math.max(1, requests);
  }
}
