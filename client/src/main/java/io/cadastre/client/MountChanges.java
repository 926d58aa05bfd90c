package io.cadastre.client;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The changes to a mount. Settings that are not named keep their values.
 *
 * @param writable whether operations may change the store; empty to keep the current value
 * @param set the options to set or replace, by name
 * @param remove the names of the options to remove
 * @param acceptRoot whether to accept the store's current root as the mounted one
 * @param activate whether to activate a mount that was restored from a backup, so that its store is
 *     used again
 */
public record MountChanges(
    Optional<Boolean> writable,
    Map<String, String> set,
    List<String> remove,
    boolean acceptRoot,
    boolean activate) {
  public static final MountChanges NONE =
      new MountChanges(Optional.empty(), Map.of(), List.of(), false, false);

  public MountChanges {
    set = Map.copyOf(set);
    remove = List.copyOf(remove);
  }

  public MountChanges withWritable(boolean newWritable) {
    return new MountChanges(Optional.of(newWritable), set, remove, acceptRoot, activate);
  }

  public MountChanges withSet(Map<String, String> newSet) {
    return new MountChanges(writable, newSet, remove, acceptRoot, activate);
  }

  public MountChanges withRemove(List<String> newRemove) {
    return new MountChanges(writable, set, newRemove, acceptRoot, activate);
  }

  public MountChanges withAcceptRoot(boolean newAcceptRoot) {
    return new MountChanges(writable, set, remove, newAcceptRoot, activate);
  }

  public MountChanges withActivate(boolean newActivate) {
    return new MountChanges(writable, set, remove, acceptRoot, newActivate);
  }
}
