package io.cadastre.server.transaction;

import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.transaction.access.Caller;
import io.cadastre.server.transaction.lock.LockRequest;
import java.util.List;

/**
 * One mutation. Decides first and changes nothing: its whole effect is the plan that it returns. No
 * clock or randomness but the context's; no store I/O but inside a {@link StoreChange}. Used once,
 * by one thread at a time.
 */
public interface Operation {
  /**
   * The paths that it is decided on, as far as they may lie in a store: compared with it first if
   * they are due. None if what a store has does not matter.
   */
  List<NamespacePath> comparedFirst();

  /** The same, for an operation whose paths depend on the namespace and the caller. */
  default List<NamespacePath> comparedFirst(Leadership leadership, Caller caller) {
    return comparedFirst();
  }

  /**
   * Whether one of those paths needs no sync first if it is in a bucket and the namespace lacks it,
   * because the operation's change of the store looks it up and refuses what is in the way.
   */
  default boolean storeChecksNewPath(NamespacePath path) {
    return false;
  }

  /**
   * The locks it needs, as far as can be told from this view. Called before each attempt.
   *
   * @param view newest state, without any lock held: what it says may have changed when the locks
   *     are held
   */
  LockRequest locks(AppliedView view);

  /**
   * Decides what to do.
   *
   * @throws io.cadastre.core.error.MetadataException if it cannot be done; nothing has changed then
   */
  Plan plan(PlanContext context);

  /**
   * Whether it runs while the cluster is read-only. Such an operation must not change a store.
   *
   * @see ReadOnlyGate
   */
  default boolean runsWhileReadOnly() {
    return false;
  }
}
