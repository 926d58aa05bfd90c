package io.cadastre.server.sync.source;

import io.cadastre.core.path.NamespacePath;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Decides when and where the ranges of one run are split. It sends no requests of its own: it
 * extrapolates a split point from the last page, and the first page of the new range shows whether
 * there are keys beyond that point. A split therefore costs at most one request. Thread-safe.
 *
 * <p>One table often holds most keys, and S3 cannot report the middle of a range. A split point is
 * at most as far ahead as the distance already listed, because the middle of zero-padded numbers
 * often lies beyond the last key.
 */
public final class RangeSplitter {
  /** Pages that a range lists before it may be split. */
  private static final int MIN_LISTED_PAGES = 3;

  /** Pages that each part is expected to have, at least. */
  private static final int MIN_PART_PAGES = 4;

  /** Pages that a range keeps at its first split, if the rest looks much longer. */
  private static final int FIRST_JUMP_PAGES = 16;

  /** A run earns one split for this many pages, which bounds the extra requests at 5 percent. */
  private static final int PAGES_PER_SPLIT = 20;

  /** Further splits for each missing range, so that a run with few ranges need not earn them. */
  private static final int SPLITS_PER_MISSING_RANGE = 4;

  /** Characters that count beyond the first one that changed within a page. */
  private static final int PRECISION_CHARACTERS = 12;

  /** A frugal run never has more than one split for this many pages. */
  private static final int FRUGAL_PAGES_PER_SPLIT = 5;

  private final RangeCount count;
  private final boolean frugal;
  // Guarded by this.
  private final Set<Part> parts = new HashSet<>();
  private long pages;
  private long splits;

  /**
   * A decision to split.
   *
   * @param point the new end of the range
   * @param rest for the range after the point
   */
  record Split(String point, Part rest) {}

  /** A possible split point, and the pages expected before it. */
  private record Guess(String point, double pages) {}

  /**
   * @param count how many ranges should be listed concurrently
   * @param frugal whether the listing may be short, so that even the first splits must be earned
   */
  public RangeSplitter(RangeCount count, boolean frugal) {
    this.count = count;
    this.frugal = frugal;
  }

  /** Registers one of the first ranges. */
  public synchronized Part add() {
    Part part = new Part();
    parts.add(part);
    return part;
  }

  /** One range. Used by one thread at a time. */
  public final class Part {
    /** The first key of this range, or of the one that it was split from. */
    private String origin;

    private String previous;
    private int listed;
    // Guarded by the splitter.
    private double expectedPages;

    /**
     * Reports a page after which more follow.
     *
     * @param end of the range; null if it has none
     * @return a split between the page's last key and the end, if one is due
     */
    Optional<Split> listed(String first, String last, String end) {
      origin = origin == null ? first : origin;
      Optional<Guess> guess =
          ++listed < MIN_LISTED_PAGES ? Optional.empty() : guess(origin, previous, last, end);
      previous = last;
      synchronized (RangeSplitter.this) {
        pages++;
        expectedPages = guess.map(Guess::pages).orElse(0.0);
        if (guess.isEmpty() || !isDue(expectedPages)) {
          return Optional.empty();
        }
        splits++;
        expectedPages /= 2;
        Part rest = add();
        rest.origin = origin;
        return Optional.of(new Split(guess.get().point(), rest));
      }
    }

    RangeCount.Meter newMeter() {
      return count.newMeter();
    }

    /** The range has ended. */
    void remove() {
      synchronized (RangeSplitter.this) {
        parts.remove(this);
      }
    }
  }

  /** Only the largest ranges are split, and only while ranges are missing. */
  private boolean isDue(double expectedPages) {
    int missing = count.wanted() - parts.size();
    return missing > 0
        && (!frugal || splits < pages / FRUGAL_PAGES_PER_SPLIT)
        && splits < pages / PAGES_PER_SPLIT + (long) SPLITS_PER_MISSING_RANGE * missing
        && parts.stream().noneMatch(other -> other.expectedPages > 2 * expectedPages);
  }

  /**
   * The middle of the rest. Names often leave most of their space unused, as zero-padded numbers
   * do, so the point is no further ahead than the origin is behind: the jumps double.
   */
  private static Optional<Guess> guess(String origin, String previous, String last, String end) {
    List<String> nearby = new ArrayList<>(List.of(origin, previous));
    if (end != null) {
      nearby.add(end);
    }
    int length = KeySpace.commonLength(previous, last) + PRECISION_CHARACTERS;
    KeySpace space = new KeySpace(last, length, nearby);
    BigInteger here = space.numberOf(last);
    BigInteger page = here.subtract(space.numberOf(previous)).max(BigInteger.ONE);
    BigInteger jump =
        here.subtract(space.numberOf(origin))
            .max(page.multiply(BigInteger.valueOf(FIRST_JUMP_PAGES)))
            .min(space.numberOf(end).subtract(here).shiftRight(1));
    double pagesAhead = jump.divide(page).doubleValue();
    if (pagesAhead < MIN_PART_PAGES) {
      return Optional.empty();
    }
    String point = space.keyOf(here.add(jump), page);
    return isValid(point, last, end) ? Optional.of(new Guess(point, pagesAhead)) : Optional.empty();
  }

  /**
   * Whether the point is inside the rest, and not in a directory whose name the range has passed:
   * at {@code a-b}, a file {@code a} may already have replaced the directory {@code a/}.
   */
  private static boolean isValid(String point, String last, String end) {
    int slash = point.indexOf('/', KeySpace.commonLength(point, last));
    String name = slash < 0 ? point : point.substring(0, slash);
    return NamespacePath.compareNames(last, name) < 0
        && (end == null || NamespacePath.compareNames(point, end) < 0);
  }
}
