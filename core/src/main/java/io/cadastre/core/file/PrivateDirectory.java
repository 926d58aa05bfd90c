package io.cadastre.core.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/** Keeps the directories with the namespace, its logs and its backups from other local users. */
public final class PrivateDirectory {
  private static final Set<PosixFilePermission> OWNER_ONLY =
      PosixFilePermissions.fromString("rwx------");

  private PrivateDirectory() {}

  /** Creates a directory with its parents if it is missing, and restricts it. */
  public static void create(Path directory) throws IOException {
    restrict(Files.createDirectories(directory));
  }

  /** A directory that all users can enter gets the mode 0700. Any other has a chosen mode. */
  public static void restrict(Path directory) {
    try {
      if (Files.getPosixFilePermissions(directory).contains(PosixFilePermission.OTHERS_EXECUTE)) {
        Files.setPosixFilePermissions(directory, OWNER_ONLY);
      }
    } catch (IOException e) {
      // Its owner or its file system decides the mode, as for the root of a pod's volume.
    }
  }
}
