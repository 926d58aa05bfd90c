package io.cadastre.server.sync.compare;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The names in one directory of a store that are not valid in the namespace. Such a name may stand
 * for a known entry: `M\xFCller` may be `Müller` in another encoding. Used by one thread.
 */
public final class OddNames {
  /** With more names, every known entry may be meant. */
  private static final int MAX_NAMES = 1_000;

  private static final Pattern UNKNOWN_BYTES = Pattern.compile("(?:\\\\x[0-9A-F]{2}|\uFFFD)+");

  private final List<Pattern> names = new ArrayList<>();

  /**
   * @param name as {@link io.cadastre.ufs.spi.UfsListing.UnreadableEntry} has it
   */
  public void add(String name) {
    if (names.size() <= MAX_NAMES) {
      names.add(pattern(name));
    }
  }

  public boolean isEmpty() {
    return names.isEmpty();
  }

  public boolean mayMean(String known) {
    return names.size() > MAX_NAMES
        || names.stream().anyMatch(name -> name.matcher(known).matches());
  }

  public void addAll(OddNames other) {
    other.names.stream().limit(Math.max(0, MAX_NAMES + 1 - names.size())).forEach(names::add);
  }

  /**
   * Bytes that are not UTF-8 stand for letters beyond ASCII, or for themselves as written. The text
   * between two such runs keeps its first match, or the time would multiply with each run.
   */
  private static Pattern pattern(String name) {
    String[] texts = UNKNOWN_BYTES.split(name, -1);
    StringBuilder pattern = new StringBuilder(Pattern.quote(name) + "|" + Pattern.quote(texts[0]));
    for (int i = 1; i < texts.length; i++) {
      String run = "[^\\x00-\\x7F]+?" + Pattern.quote(texts[i]);
      pattern.append(i < texts.length - 1 ? "(?>" + run + ")" : run);
    }
    return Pattern.compile(pattern.toString());
  }
}
