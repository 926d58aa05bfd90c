package io.cadastre.server.sync.freshness;

import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.transaction.access.Resolution;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Tells a run which directories it must compare. Thread-safe. */
public interface Demand {
  /** Every directory is listed. */
  Demand EVERYTHING = (view, directory) -> Need.LISTING;

  Need of(AppliedView view, Resolution directory);

  /**
   * The state index after which every directory will have been listed, once the run has ended.
   * Empty if the run relies on older listings.
   *
   * @param beginIndex of the run
   */
  default OptionalLong comparesAllSince(long beginIndex) {
    return this == EVERYTHING ? OptionalLong.of(beginIndex) : OptionalLong.empty();
  }

  /** Whether the load type of this directory, or of one below it, may forbid loading it. */
  default boolean leavesUnloaded(NamespacePath directory) {
    return false;
  }

  /** The same demand, with the directories whose policies forbid loading them. */
  default Demand leavingUnloaded(List<NamespacePath> unloaded) {
    return new Demand() {
      @Override
      public Need of(AppliedView view, Resolution directory) {
        return Demand.this.of(view, directory);
      }

      @Override
      public boolean leavesUnloaded(NamespacePath directory) {
        return unloaded.stream()
            .anyMatch(top -> top.isPrefixOf(directory) || directory.isPrefixOf(top));
      }
    };
  }

  /** How much of a directory is fresh. */
  enum Fresh {
    NOTHING,
    /** Its own entry. So many of its entries are invalid that it is listed. */
    ENTRY,
    /** Its listing, except for the invalid entries. Its subdirectories may be due. */
    LISTING,
    SUBTREE
  }

  /**
   * What one directory needs.
   *
   * @param millis the time of the mark that makes a part fresh
   * @param invalid the entries to look up, if only the listing is fresh
   * @param changed if only the listing is fresh and this is present, all other subdirectories are
   *     fresh too
   */
  record Need(Fresh fresh, long millis, List<String> invalid, Optional<List<String>> changed) {
    public Need(Fresh fresh, long millis, List<String> invalid) {
      this(fresh, millis, invalid, Optional.empty());
    }

    /** In place of the time of a mark: the directory has none, and is to stay unloaded. */
    public static final long UNLOADED_MILLIS = -1;

    static final Need UNLOADED = new Need(Fresh.LISTING, UNLOADED_MILLIS, List.of());

    static final Need LISTING = new Need(Fresh.NOTHING, 0, List.of());

    public boolean listing() {
      return fresh == Fresh.NOTHING || fresh == Fresh.ENTRY;
    }
  }
}
