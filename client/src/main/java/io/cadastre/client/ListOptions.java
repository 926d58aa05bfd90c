package io.cadastre.client;

import com.google.protobuf.ByteString;
import java.util.OptionalLong;

/**
 * The options of a listing. Start from {@link #DEFAULT}.
 *
 * @param read the sync settings and the read level
 * @param recursive whether to list the whole subtree, and not only the children
 * @param pageEntries the number of entries in a page; 0 lets the master choose
 * @param limit the maximum number of entries in the whole listing; 0 means no limit
 * @param resumeToken resumes after the page that carried this token; empty to begin a new listing
 * @param allowNewerView whether to resume after the last entry on a newer view, instead of failing
 *     with VIEW_EXPIRED, if the listing's view expires or its master is lost. No entry is repeated,
 *     and none that exists throughout is lost, but the pages no longer show one state: see {@link
 *     Page#newerView}
 * @param totals whether to sync the whole subtree if it is due, and to return what {@link
 *     MetadataClient#count} would in {@code FileStatus.getTotals()} of directories. Call {@code
 *     count} for a directory without {@code hasTotals()}: the master omits totals that would need a
 *     walk, or that lack entries which are not loaded
 * @param skipOlderThanMillis the master may omit entries that were modified before this time. It
 *     skips only the directories that hold nothing newer, so the caller must still filter
 * @param startAfter begins after this entry, which need not exist: a path below the directory,
 *     absolute or relative; empty to begin at the first entry. The listing syncs like any other.
 * @param prefix lists only the entries whose names begin with this text, and syncs only those of a
 *     large directory; not with {@code recursive}
 */
public record ListOptions(
    ReadOptions read,
    boolean recursive,
    int pageEntries,
    long limit,
    ByteString resumeToken,
    boolean allowNewerView,
    boolean totals,
    OptionalLong skipOlderThanMillis,
    String startAfter,
    String prefix) {
  public static final ListOptions DEFAULT =
      new ListOptions(
          ReadOptions.DEFAULT,
          false,
          0,
          0,
          ByteString.EMPTY,
          false,
          false,
          OptionalLong.empty(),
          "",
          "");

  public ListOptions {
    Checks.require(pageEntries >= 0, "pageEntries", "0 (the master's choice) or more expected");
    Checks.require(limit >= 0, "limit", "0 (no limit) or more expected");
    Checks.require(startAfter != null, "startAfter", "a path or an empty string expected");
    Checks.require(prefix != null, "prefix", "the start of a name or an empty string expected");
  }

  public ListOptions withRead(ReadOptions newRead) {
    return new ListOptions(
        newRead,
        recursive,
        pageEntries,
        limit,
        resumeToken,
        allowNewerView,
        totals,
        skipOlderThanMillis,
        startAfter,
        prefix);
  }

  public ListOptions withRecursive(boolean newRecursive) {
    return new ListOptions(
        read,
        newRecursive,
        pageEntries,
        limit,
        resumeToken,
        allowNewerView,
        totals,
        skipOlderThanMillis,
        startAfter,
        prefix);
  }

  public ListOptions withPageEntries(int newPageEntries) {
    return new ListOptions(
        read,
        recursive,
        newPageEntries,
        limit,
        resumeToken,
        allowNewerView,
        totals,
        skipOlderThanMillis,
        startAfter,
        prefix);
  }

  public ListOptions withLimit(long newLimit) {
    return new ListOptions(
        read,
        recursive,
        pageEntries,
        newLimit,
        resumeToken,
        allowNewerView,
        totals,
        skipOlderThanMillis,
        startAfter,
        prefix);
  }

  public ListOptions withResumeToken(ByteString newToken) {
    return new ListOptions(
        read,
        recursive,
        pageEntries,
        limit,
        newToken,
        allowNewerView,
        totals,
        skipOlderThanMillis,
        startAfter,
        prefix);
  }

  public ListOptions withAllowNewerView(boolean newAllow) {
    return new ListOptions(
        read,
        recursive,
        pageEntries,
        limit,
        resumeToken,
        newAllow,
        totals,
        skipOlderThanMillis,
        startAfter,
        prefix);
  }

  public ListOptions withTotals(boolean newTotals) {
    return new ListOptions(
        read,
        recursive,
        pageEntries,
        limit,
        resumeToken,
        allowNewerView,
        newTotals,
        skipOlderThanMillis,
        startAfter,
        prefix);
  }

  public ListOptions withSkipOlderThanMillis(long millis) {
    return new ListOptions(
        read,
        recursive,
        pageEntries,
        limit,
        resumeToken,
        allowNewerView,
        totals,
        OptionalLong.of(millis),
        startAfter,
        prefix);
  }

  public ListOptions withStartAfter(String newStartAfter) {
    return new ListOptions(
        read,
        recursive,
        pageEntries,
        limit,
        resumeToken,
        allowNewerView,
        totals,
        skipOlderThanMillis,
        newStartAfter,
        prefix);
  }

  public ListOptions withPrefix(String newPrefix) {
    return new ListOptions(
        read,
        recursive,
        pageEntries,
        limit,
        resumeToken,
        allowNewerView,
        totals,
        skipOlderThanMillis,
        startAfter,
        newPrefix);
  }
}
