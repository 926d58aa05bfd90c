package io.cadastre.hadoop.write;

import java.io.IOException;
import java.io.OutputStream;

/**
 * One write of a file, from its open stream in the store to its entry in the cluster. It ends by
 * either {@link #finish} or {@link #discard}. No write deletes in the store: the master does that,
 * under the path's lock and only for the writer's own inode. For one thread.
 */
public interface Write {
  /** The store's stream. The write closes it. */
  OutputStream bytes();

  /**
   * Called after each hflush and hsync of {@link #bytes}. On a file system, the bytes are then at
   * the file's own name, and no failure removes them. An upload ignores it, as s3a does.
   */
  default void keep() throws IOException {}

  /** Makes the bytes the file's content. If that fails, cleans up as far as is safe. */
  void finish() throws IOException;

  /** Removes what was written. What goes wrong meanwhile is added to the cause as suppressed. */
  void discard(Exception cause);
}
