package io.cadastre.client;

import com.google.protobuf.ByteString;
import java.util.Map;
import java.util.OptionalInt;

/**
 * Options for creating a file.
 *
 * @param parents create missing ancestors
 * @param mode POSIX permission bits, 0 to 07777; empty for the master's default
 * @param xattrs the values of extended attributes, by name
 * @param complete also complete the file, with size 0; only outside mounts
 * @param overwrite in an object store: check that the caller may write the file, and return its
 *     store URI with inode id 0. No entry is created for the file, and an existing one stays until
 *     it is completed with {@link CompleteOptions#overwrite}. In other stores, an existing file
 *     gives PERMISSION_DENIED instead of ALREADY_EXISTS if the caller may not write it. Cannot be
 *     combined with {@code complete} or {@code xattrs}.
 */
public record FileOptions(
    boolean parents,
    OptionalInt mode,
    Map<String, ByteString> xattrs,
    boolean complete,
    boolean overwrite) {
  public static final FileOptions DEFAULT =
      new FileOptions(false, OptionalInt.empty(), Map.of(), false, false);

  public FileOptions {
    xattrs = Map.copyOf(xattrs);
  }

  public FileOptions withParents(boolean newParents) {
    return new FileOptions(newParents, mode, xattrs, complete, overwrite);
  }

  public FileOptions withMode(int newMode) {
    return new FileOptions(parents, OptionalInt.of(newMode), xattrs, complete, overwrite);
  }

  public FileOptions withXattrs(Map<String, ByteString> newXattrs) {
    return new FileOptions(parents, mode, newXattrs, complete, overwrite);
  }

  public FileOptions withComplete(boolean newComplete) {
    return new FileOptions(parents, mode, xattrs, newComplete, overwrite);
  }

  /** Returns options that prepare the replacement of an object, and keep the old file meanwhile. */
  public FileOptions withOverwrite(boolean newOverwrite) {
    return new FileOptions(parents, mode, xattrs, complete, newOverwrite);
  }
}
