package io.cadastre.ufs.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDirFactory;

/**
 * Creates the temporary directory of a local store: on the NFS mount under {@code
 * scripts/lib/with-nfs}, and otherwise in the usual place. Use it as {@code @TempDir(factory =
 * StoreDirectory.class)}.
 */
public final class StoreDirectory implements TempDirFactory {
  /** The environment variable that names the NFS mount. */
  public static final String NFS = "CADASTRE_TEST_NFS";

  private static final Optional<Path> MOUNT = Optional.ofNullable(System.getenv(NFS)).map(Path::of);

  @Override
  public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext extension)
      throws IOException {
    return MOUNT.isPresent()
        ? Files.createTempDirectory(MOUNT.get(), "junit-")
        : Files.createTempDirectory("junit-");
  }

  public static boolean isOnNfs() {
    return MOUNT.isPresent();
  }

  public static boolean isOnNfs3() {
    return isOnNfs() && !isOnNfs4();
  }

  public static boolean isOnNfs4() {
    return System.getenv().getOrDefault("CADASTRE_TEST_NFS_VERSION", "").startsWith("4");
  }

  /** The same entry on the NFS server's disk. A path outside the NFS mount stays as it is. */
  public static Path onServer(Path path) {
    return MOUNT
        .filter(path::startsWith)
        .map(mount ->
            Path.of(System.getenv("CADASTRE_TEST_NFS_DISK")).resolve(mount.relativize(path)))
        .orElse(path);
  }
}
