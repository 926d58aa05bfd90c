package io.cadastre.client;

import com.google.protobuf.ByteString;
import java.util.Map;
import java.util.OptionalInt;

/**
 * The options for creating a directory.
 *
 * @param parents whether to create missing ancestors, and to accept an existing directory
 * @param mode the POSIX permission bits, 0 to 07777; empty for the master's default
 * @param xattrs the extended attributes, by name
 */
public record DirectoryOptions(boolean parents, OptionalInt mode, Map<String, ByteString> xattrs) {
  public static final DirectoryOptions DEFAULT =
      new DirectoryOptions(false, OptionalInt.empty(), Map.of());

  public DirectoryOptions {
    xattrs = Map.copyOf(xattrs);
  }

  public DirectoryOptions withParents(boolean newParents) {
    return new DirectoryOptions(newParents, mode, xattrs);
  }

  public DirectoryOptions withMode(int newMode) {
    return new DirectoryOptions(parents, OptionalInt.of(newMode), xattrs);
  }

  public DirectoryOptions withXattrs(Map<String, ByteString> newXattrs) {
    return new DirectoryOptions(parents, mode, newXattrs);
  }
}
