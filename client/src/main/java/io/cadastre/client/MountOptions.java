package io.cadastre.client;

import java.util.Map;

/**
 * The options for mounting a store.
 *
 * @param writable whether operations may change the store
 * @param properties the store's options, by name; a secret must be given as {@code env:NAME} or
 *     {@code file:PATH}
 * @param shared whether the store path may overlap with that of another mount
 */
public record MountOptions(boolean writable, Map<String, String> properties, boolean shared) {
  public static final MountOptions DEFAULT = new MountOptions(false, Map.of(), false);

  public MountOptions {
    properties = Map.copyOf(properties);
  }

  public MountOptions withWritable(boolean newWritable) {
    return new MountOptions(newWritable, properties, shared);
  }

  public MountOptions withProperties(Map<String, String> newProperties) {
    return new MountOptions(writable, newProperties, shared);
  }

  public MountOptions withShared(boolean newShared) {
    return new MountOptions(writable, properties, newShared);
  }
}
