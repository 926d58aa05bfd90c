package io.cadastre.server.sync.source;

/**
 * How many pages a range reads from one listing before it opens the next. A store may have to start
 * before the wanted key, and return empty pages until it gets there. To bound the share of those, a
 * stretch has at least as many pages after them. Used by one thread.
 */
final class Stretch {
  /** Pages after which a listing ends, unless more were skipped at its beginning. */
  static final int PAGES = 64;

  private int skipped;
  private int pages;

  /** A listing was opened. */
  void begin() {
    skipped = 0;
    pages = 0;
  }

  /** A page of it was read. */
  void read(boolean empty) {
    if (empty && pages == 0) {
      skipped++;
    } else {
      pages++;
    }
  }

  boolean isOver() {
    return pages >= Math.max(PAGES, skipped);
  }
}
