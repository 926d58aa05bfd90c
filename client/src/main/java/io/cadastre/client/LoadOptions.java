package io.cadastre.client;

/**
 * The options of {@link MetadataClient#loadMetadata}.
 *
 * @param recursive whether to load the whole subtree, and not only the path and its children
 * @param force has no effect: every load also updates and deletes the known entries
 * @param dryRun whether to only report the differences
 */
public record LoadOptions(boolean recursive, boolean force, boolean dryRun) {
  public static final LoadOptions DEFAULT = new LoadOptions(false, false, false);

  public LoadOptions withRecursive(boolean newRecursive) {
    return new LoadOptions(newRecursive, force, dryRun);
  }

  public LoadOptions withForce(boolean newForce) {
    return new LoadOptions(recursive, newForce, dryRun);
  }

  public LoadOptions withDryRun(boolean newDryRun) {
    return new LoadOptions(recursive, force, newDryRun);
  }
}
