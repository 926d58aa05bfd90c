package io.cadastre.server.sync.keys;

import io.cadastre.core.api.proto.KeyEntry;
import io.cadastre.core.api.proto.KeyPage;
import io.cadastre.core.api.proto.ListKeys;
import io.cadastre.core.block.Column;
import io.cadastre.core.block.EntryBlock;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.record.proto.KeyMark;
import io.cadastre.server.state.mount.NameStates;
import io.cadastre.server.sync.plan.KnownChildren.Known;
import io.cadastre.server.transaction.KeyHistory;
import io.cadastre.server.transaction.access.Resolution;
import java.util.ArrayList;
import java.util.List;

/**
 * Builds one page of keys, depth first, and reads only the directories that the page enters. After
 * a due directory it continues, to find the others that the page needs. Used once, by one thread.
 */
public final class KeyWalk {
  /** More due directories than this are compared by one flat listing. */
  public static final int MAX_DUE = 8;

  private final KeyAccess access;
  private final KeyFreshness freshness;
  private final ListKeys request;
  private final KeyPage.Builder page = KeyPage.newBuilder();
  private final List<KeyFreshness.Due> due = new ArrayList<>(0);
  private final List<Long> entered = new ArrayList<>();
  private final List<KeyHistory.PageFile> files = new ArrayList<>();
  private KeyPage.Outcome outcome = KeyPage.Outcome.SERVED;
  private long room;
  private String last = "";
  private boolean ended;

  public KeyWalk(KeyAccess access, KeyFreshness freshness, ListKeys request) {
    this.access = access;
    this.freshness = freshness;
    this.request = request;
    this.room = request.getLimit();
  }

  /** Whether all stores agree on the result of a request, and a walk can produce it. */
  public static boolean supports(ListKeys request) {
    if (request.getCheckOnly() || request.getLimit() == 0) {
      return false;
    }
    if (!request.getDelimiter().equals("/")) {
      return request.getDelimiter().isEmpty();
    }
    // Some stores return the common prefix that holds the start position, and others do not.
    String after = request.getAfter();
    int slash = after.indexOf('/', request.getPrefix().length());
    return !after.startsWith(request.getPrefix()) || slash < 0 || slash == after.length() - 1;
  }

  /**
   * Returns the page, or only the reason why it is not served.
   *
   * @param top the prefix's directory, which the caller may list
   * @throws MetadataException PERMISSION_DENIED
   */
  public KeyPage.Builder run(KeyPath prefix, Resolution top) {
    enter(
        top.path(),
        top.id(),
        new KeyCursor.Range(prefix.directoryKey(), prefix.rest(), request.getAfter()));
    return (outcome == KeyPage.Outcome.SERVED ? page : page.clear()).setOutcome(outcome);
  }

  /** The syncs that would bring the page closer to being served. */
  public List<KeyFreshness.Due> due() {
    return due;
  }

  /** Notes a served page in the history. */
  public void addTo(KeyHistory history, String user) {
    history.served(user, entered, files, !request.hasAfter());
  }

  private void enter(NamespacePath path, long id, KeyCursor.Range range) {
    KeyFreshness.State verdict = freshness.of(path);
    if (verdict.due() != null) {
      outcome = KeyPage.Outcome.DUE;
      due.add(verdict.due());
      room -= Math.max(1, verdict.due().entries());
      ended = due.size() > MAX_DUE;
    } else if (verdict.outcome() != KeyPage.Outcome.SERVED) {
      giveUp(verdict.outcome());
    } else {
      entered.add(id);
      String key = range.directory();
      if (verdict.mark().hasMarker()
          && range.namePrefix().isEmpty()
          && isAfterStart(key)
          && take(key)) {
        KeyMark.Marker marker = verdict.mark().getMarker();
        page.addObjects(
            entry(key, marker.getSize(), marker.getFingerprint(), marker.getMtimeMillis()));
      }
      entries(path, id, range);
    }
  }

  private void entries(NamespacePath path, long id, KeyCursor.Range range) {
    KeyCursor entries = new KeyCursor(access, id, range, room + 2);
    for (Known entry = entries.next(); entry != null && !ended; entry = entries.next()) {
      String key = range.directory() + entry.key();
      if (!entry.directory()) {
        file(key, entry);
      } else if (!request.getDelimiter().isEmpty()) {
        if (isAfterStart(key) && take(key)) {
          page.addCommonPrefixes(key);
        }
      } else if (hasRoom()) {
        NamespacePath child = path.child(entry.name());
        if (outcome == KeyPage.Outcome.SERVED) {
          // After a due directory, it is unknown whether the page gets this far.
          access.checkList(child, entry);
        }
        enter(child, entry.id(), range.below(key));
      }
    }
  }

  private void file(String key, Known file) {
    InodeBody body = file.style().body();
    if (!NameStates.describesStore(body)) {
      giveUp(KeyPage.Outcome.WRITING);
    } else if (body.hasMtimeFromStore() && !body.getMtimeFromStore()) {
      giveUp(KeyPage.Outcome.INEXACT);
    } else if (take(key)) {
      EntryBlock block = file.block();
      int i = file.index();
      files.add(new KeyHistory.PageFile(file.id(), block.get(Column.SIZE, i)));
      page.addObjects(
          entry(
              key,
              block.get(Column.SIZE, i),
              block.fingerprints().get(i),
              block.get(Column.MODIFIED, i)));
    }
  }

  /** The fingerprint of an object is its size, a hyphen and its ETag. */
  public static KeyEntry entry(String key, long size, String fingerprint, long mtimeMillis) {
    return KeyEntry.newBuilder()
        .setKey(key)
        .setSize(size)
        .setEtag(fingerprint.substring(fingerprint.indexOf('-') + 1))
        .setMtimeMillis(mtimeMillis)
        .build();
  }

  private boolean isAfterStart(String key) {
    return !request.hasAfter() || NamespacePath.compareNames(key, request.getAfter()) > 0;
  }

  /** Counts a key, if the page has room for it. */
  private boolean take(String key) {
    if (!hasRoom()) {
      return false;
    }
    room--;
    last = key;
    return true;
  }

  /** Called when another key follows, so a full page ends as truncated. */
  private boolean hasRoom() {
    if (room <= 0) {
      page.setNextAfter(last);
      ended = true;
    }
    return !ended;
  }

  private void giveUp(KeyPage.Outcome reason) {
    outcome = reason;
    ended = true;
  }
}
