package io.cadastre.server.transaction.access;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import java.util.List;

/** Bounds the work for a call's paths or keys, before any of them is parsed. */
public final class PathLists {
  /** A master keeps an object and a lock for each component, which can be two bytes of a call. */
  private static final int MAX_COMPONENTS = 64_000;

  private PathLists() {}

  /**
   * @throws MetadataException TOO_LARGE if the paths have too many components together
   */
  public static void checkDepth(List<String> paths) {
    long components = 0;
    for (String path : paths) {
      components += path.chars().filter(character -> character == '/').count();
    }
    if (components > MAX_COMPONENTS) {
      throw new MetadataException(
              ErrorCode.TOO_LARGE, "The paths are too deep for one call; send fewer at a time")
          .with("components", components)
          .with("limit", MAX_COMPONENTS);
    }
  }
}
