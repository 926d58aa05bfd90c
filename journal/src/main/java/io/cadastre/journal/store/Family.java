package io.cadastre.journal.store;

/** The column families of the inode store. {@link KeyLayout} describes their contents. */
public enum Family {
  CHILDREN("children"),
  DIRECTORIES("directories"),
  MOUNTS("mounts"),
  POLICIES("policies"),
  SYNC("sync"),
  OPERATIONS("operations"),
  INTENTS("intents"),
  DETACHED("detached"),
  TASKS("tasks"),
  STALE("stale", 4),
  CHANGES("changes", 4),
  PEERS("peers", 4),
  EVENTS("events", 4),
  TOKENS("tokens", 4),
  TOTALS("totals", 5),
  INCOMPLETE("incomplete", 5),
  LEASES("leases", 7),
  KEYS("keys", 9),
  KEY_LEASES("key-leases", 9),
  FEEDS("feeds", 10),
  FEED_CHANGES("feed-changes", 10),
  SKIPPED("skipped", 11),
  HIDDEN("hidden", 13),
  /** Positions and counters of this replica. Not part of the state hash. */
  STATE("state");

  private final String storedName;
  private final int formatLevel;

  Family(String storedName) {
    this(storedName, 1);
  }

  Family(String storedName, int formatLevel) {
    this.storedName = storedName;
    this.formatLevel = formatLevel;
  }

  /**
   * The format level that adds this family. Below that level, it is not created on disk, because an
   * earlier release could not open the store.
   */
  int formatLevel() {
    return formatLevel;
  }

  /** The name on disk; never changes. */
  public String storedName() {
    return storedName;
  }
}
