package io.cadastre.core.mount;

import io.cadastre.core.path.NamespacePath;
import java.util.List;
import java.util.Optional;

/**
 * A store that hangs at a path of the namespace.
 *
 * @param mountId never used again after an unmount
 * @param path where it hangs
 * @param storeUri root of what is mounted, as its store's module normalises it
 * @param writable whether changes through the cluster are written to the store
 * @param shared whether it may intersect with the store paths of other mounts
 * @param options in the order they were given
 * @param rootIdentity what told the store's root from others when it was mounted
 * @param mountedMillis cluster time of the mount, UTC milliseconds
 * @param inactive whether nothing may be asked of the store: restored, and not activated yet
 * @param objectStore whether the store has declared itself one; see {@link #isBucket}
 */
public record MountPoint(
    long mountId,
    NamespacePath path,
    String storeUri,
    boolean writable,
    boolean shared,
    List<MountOption> options,
    String rootIdentity,
    long mountedMillis,
    boolean inactive,
    boolean objectStore) {
  public MountPoint {
    options = List.copyOf(options);
  }

  /** Whether the store is a bucket or container of any object store, without real directories. */
  public boolean isBucket() {
    return objectStore || isS3();
  }

  /** Whether the store is a container of Azure Blob Storage. */
  public boolean isAzure() {
    return storeUri.startsWith("abfs://") || storeUri.startsWith("abfss://");
  }

  /** Whether the store speaks the S3 protocol. The journal's format depends on this rule. */
  public boolean isS3() {
    return isS3(storeUri);
  }

  /** As {@link #isS3()}, for the URI of a store. */
  public static boolean isS3(String storeUri) {
    return storeUri.startsWith("s3://") || storeUri.startsWith("s3a://");
  }

  /** Whether the store is HDFS. */
  public boolean isHdfs() {
    return storeUri.startsWith("hdfs:");
  }

  /** The value of an option; the last one, if it was given twice. */
  public Optional<String> option(String name) {
    return options.stream()
        .filter(option -> option.name().equals(name))
        .map(MountOption::value)
        .reduce((first, second) -> second);
  }
}
