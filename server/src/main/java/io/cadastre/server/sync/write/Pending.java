package io.cadastre.server.sync.write;

import io.cadastre.core.path.NamespacePath;
import io.cadastre.server.sync.compare.SyncDecision;
import io.cadastre.server.sync.run.SyncTarget;

/**
 * A decision about one entry that is not written yet.
 *
 * @param listingIndex the state index before the request that the decision comes from
 */
public record Pending(
    SyncTarget directory,
    long directoryId,
    SyncDecision decision,
    long listingIndex,
    Source source) {

  /** How the difference was found. */
  public enum Source {
    LISTING,
    /** A lookup of an entry that is invalid or being uploaded. */
    EXPECTED_LOOKUP,
    /** Any other lookup. The difference proves that the directory's listing is outdated. */
    LOOKUP
  }

  /** A decision that comes from a listing. */
  public Pending(SyncTarget directory, long directoryId, SyncDecision decision, long listingIndex) {
    this(directory, directoryId, decision, listingIndex, Source.LISTING);
  }

  NamespacePath path() {
    return directory.path().child(decision.name());
  }

  boolean lookedUp() {
    return source != Source.LISTING;
  }

  boolean unannounced() {
    return source == Source.LOOKUP;
  }

  /** The decision of a new lookup, in place of this one. */
  Pending revised(SyncDecision newDecision, long lookupIndex) {
    return new Pending(directory, directoryId, newDecision, lookupIndex, source);
  }
}
