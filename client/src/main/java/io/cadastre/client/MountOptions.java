package io.cadastre.client;

import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The options for mounting a store.
 *
 * @param writable whether operations may change the store
 * @param properties the store's options, by name; a secret must be given as {@code env:NAME} or
 *     {@code file:PATH}
 * @param shared whether the store path may overlap with that of another mount
 * @param owner the owner of the mount point; only for a store without owners, such as a bucket
 * @param group the group of the mount point; only for a store without owners
 * @param mode the permission bits of the mount point, by default 0700; only for a store without
 *     owners
 */
public record MountOptions(
    boolean writable,
    Map<String, String> properties,
    boolean shared,
    Optional<String> owner,
    Optional<String> group,
    OptionalInt mode) {
  public static final MountOptions DEFAULT =
      new MountOptions(
          false, Map.of(), false, Optional.empty(), Optional.empty(), OptionalInt.empty());

  public MountOptions {
    properties = Map.copyOf(properties);
  }

  public MountOptions withWritable(boolean newWritable) {
    return new MountOptions(newWritable, properties, shared, owner, group, mode);
  }

  public MountOptions withProperties(Map<String, String> newProperties) {
    return new MountOptions(writable, newProperties, shared, owner, group, mode);
  }

  public MountOptions withShared(boolean newShared) {
    return new MountOptions(writable, properties, newShared, owner, group, mode);
  }

  public MountOptions withOwner(String newOwner) {
    return new MountOptions(writable, properties, shared, Optional.of(newOwner), group, mode);
  }

  public MountOptions withGroup(String newGroup) {
    return new MountOptions(writable, properties, shared, owner, Optional.of(newGroup), mode);
  }

  public MountOptions withMode(int newMode) {
    return new MountOptions(writable, properties, shared, owner, group, OptionalInt.of(newMode));
  }
}
