package io.cadastre.server.sync.compare;

import io.cadastre.ufs.spi.UfsStatus;

/**
 * The change that a sync plans for one entry of a directory. The sync decides without locks, and
 * checks the decision again under the entry's lock.
 */
public sealed interface SyncDecision {
  /** Name of the entry in its directory. */
  String name();

  /** The id of the entry's inode; 0 if the namespace lacks the entry. */
  long inodeId();

  /** Whether the entry keeps its inode. */
  default boolean isUpdate() {
    return this instanceof Update;
  }

  /** Whether this removes a file or a subtree, and so must wait for the end of the listing. */
  default boolean removes() {
    return this instanceof Delete || (this instanceof Replace replace && replace.wasDirectory());
  }

  /** Only the store has the entry. */
  record Create(UfsStatus status) implements SyncDecision {
    @Override
    public String name() {
      return status.name();
    }

    @Override
    public long inodeId() {
      return 0;
    }
  }

  /**
   * The entry has the same kind on both sides, but its attributes or contents differ. It keeps its
   * id and the attributes that only Cadastre stores.
   */
  record Update(UfsStatus status, long inodeId) implements SyncDecision {
    @Override
    public String name() {
      return status.name();
    }
  }

  /**
   * The entry has different kinds on the two sides.
   *
   * @param wasDirectory whether this removes a directory and its subtree
   */
  record Replace(UfsStatus status, long inodeId, boolean wasDirectory) implements SyncDecision {
    @Override
    public String name() {
      return status.name();
    }
  }

  /**
   * Both agree, but another sync holds the entry's lock. If that sync changes the row, only a new
   * lookup can decide.
   *
   * @param index the state index at which they agreed
   */
  record Verify(String name, long inodeId, long index) implements SyncDecision {}

  /**
   * The name was excluded, and the response lacks it. A new lookup decides what its saved
   * permissions become.
   */
  record Return(String name) implements SyncDecision {
    @Override
    public long inodeId() {
      return 0;
    }
  }

  /** Only the namespace has the entry, or the mount excludes it. */
  record Delete(String name, long inodeId, boolean directory) implements SyncDecision {}
}
