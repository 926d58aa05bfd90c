package io.cadastre.server.namespace;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.mount.MountResolution;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.server.namespace.listing.ReadableTotals;
import io.cadastre.server.state.cache.InodeAccess;
import io.cadastre.server.transaction.access.Caller;
import io.cadastre.server.transaction.access.Permissions;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds the names below a call's paths that its caller may not list.
 *
 * <p>Syncs and stores work with the master's rights, and their messages name the entry that failed,
 * by its path or its URI. A name can contain any text, so a message is cut where the first hidden
 * name begins. Used by one thread, while its view is open.
 */
final class HiddenNames {
  static final String REPLACEMENT = "... (you may not list this directory)";

  private static final int NOWHERE = Integer.MAX_VALUE;

  /**
   * The start of a path or URI below a top.
   *
   * @param text ends in a slash
   * @param relative the path from the top that the text stands for; empty or ends in a slash
   */
  private record Prefix(String text, String relative) {}

  /**
   * A directory that the call names.
   *
   * @param reachable whether the caller may traverse the directories above it
   */
  private record Top(byte[] row, boolean reachable) {}

  private final AppliedView view;
  private final Caller caller;
  private final List<Prefix> prefixes = new ArrayList<>();
  private final List<Top> tops = new ArrayList<>();

  /**
   * @param paths one path, or both paths of a rename, whose subtree may be at either of them
   */
  HiddenNames(AppliedView view, Caller caller, List<NamespacePath> paths) {
    this.view = view;
    this.caller = caller;
    for (NamespacePath path : paths) {
      addTop(path);
      addPrefixes(path);
    }
  }

  private void addTop(NamespacePath path) {
    byte[] row = directory(InodeRow.ROOT_PARENT_ID, "");
    boolean reachable = true;
    for (int i = 0; row != null && i < path.depth(); i++) {
      reachable &= allows(row, Permissions.EXECUTE);
      row = directory(InodeRow.id(row), path.component(i));
    }
    if (row != null) {
      tops.add(new Top(row, reachable));
    }
  }

  private void addPrefixes(NamespacePath path) {
    prefixes.add(new Prefix(withSlash(path.toString()), ""));
    view.mounts()
        .resolve(path)
        .map(MountResolution::storeUri)
        .ifPresent(uri -> prefixes.add(new Prefix(withSlash(uri), "")));
    for (MountPoint below : view.mounts().mountsBelow(path)) {
      prefixes.add(new Prefix(withSlash(below.storeUri()), below.path().relativeTo(path) + "/"));
    }
  }

  private static String withSlash(String path) {
    return path.endsWith("/") ? path : path + "/";
  }

  /** The text, up to the first name that the caller may not list. */
  String filter(String text) {
    int cut = firstHidden(text);
    return cut == NOWHERE ? text : text.substring(0, cut) + REPLACEMENT;
  }

  boolean hides(String path) {
    return firstHidden(path) != NOWHERE;
  }

  /** The path itself, or else the directory above it that the caller may not list. */
  String visiblePart(String path) {
    int cut = firstHidden(path);
    return cut == NOWHERE ? path : path.substring(0, Math.max(1, cut - 1));
  }

  private int firstHidden(String text) {
    int first = NOWHERE;
    for (Prefix prefix : prefixes) {
      for (int at = text.indexOf(prefix.text());
          at >= 0 && at < first;
          at = text.indexOf(prefix.text(), at + 1)) {
        int end = at + prefix.text().length();
        for (Top top : tops) {
          int hidden = firstHidden(top, prefix.relative() + text.substring(end));
          if (hidden != NOWHERE) {
            first = Math.min(first, end + Math.max(0, hidden - prefix.relative().length()));
          }
        }
      }
    }
    return first;
  }

  /** Follows the known directories at the start of a text, until one of them is closed. */
  private int firstHidden(Top top, String below) {
    byte[] row = top.row();
    for (int at = 0; row != null && at < below.length(); ) {
      if (!top.reachable() || !allows(row, ReadableTotals.LIST)) {
        return at;
      }
      int slash = below.indexOf('/', at);
      row = slash < 0 ? null : directory(InodeRow.id(row), below.substring(at, slash));
      at = slash + 1;
    }
    return NOWHERE;
  }

  /** Null unless the entry is a directory. */
  private byte[] directory(long parentId, String name) {
    byte[] row = view.get(Family.CHILDREN, KeyLayout.child(parentId, name));
    return row != null && InodeRow.isDirectory(row) ? row : null;
  }

  private boolean allows(byte[] row, int wanted) {
    return Permissions.allows(caller, InodeAccess.of(InodeRow.body(row)), wanted);
  }
}
