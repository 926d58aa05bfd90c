package io.cadastre.core.config;

import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;
import org.apache.commons.text.similarity.LevenshteinDistance;

/** Guesses which name somebody meant, by the number of characters to insert, remove or replace. */
public final class NearestName {
  /** No longer text is a misspelling, and comparing it would be slow. */
  private static final int MAX_CHARS = 256;

  private NearestName() {}

  /** The candidate with the fewest edits, unless a third of the name or more would change. */
  public static Optional<String> of(String name, Collection<String> candidates) {
    if (name.length() > MAX_CHARS) {
      return Optional.empty();
    }
    LevenshteinDistance edits = LevenshteinDistance.getDefaultInstance();
    return candidates.stream()
        .min(Comparator.comparing(candidate -> edits.apply(name, candidate)))
        .filter(nearest -> edits.apply(name, nearest) <= Math.max(2, name.length() / 3));
  }
}
