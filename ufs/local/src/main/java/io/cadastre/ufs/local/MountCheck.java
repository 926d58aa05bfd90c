package io.cadastre.ufs.local;

import io.cadastre.core.file.Libc;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whether a directory can be mounted at all: it has to be there, and operations on the namespace
 * must not reach what masters keep their own state in.
 */
final class MountCheck {
  private static final Logger LOG = LoggerFactory.getLogger(MountCheck.class);

  /** What a master's storage directory holds, as far as nobody else's does. */
  private static final String IDENTITY = "identity.properties";

  private static final String LOG_OF_RAFT = "raft";

  private static final int STICKY = 01000;
  private static final int OTHERS_WRITE = 02;

  private final Path root;
  private final Path ownFiles;

  /**
   * @param ownFiles a directory in the storage of this master
   */
  MountCheck(Path root, Path ownFiles) {
    this.root = root;
    this.ownFiles = ownFiles;
  }

  /**
   * @throws UfsException ABSENT, NOT_A_DIRECTORY, REFUSED (a writable mount of a master's storage)
   */
  void check(boolean writable) throws IOException {
    if (!Files.exists(root)) {
      throw new UfsException(
          Kind.ABSENT,
          "There is no directory "
              + root
              + " on this master's host; create it, or mount its file system there, and try again");
    }
    if (!Files.isDirectory(root)) {
      throw new UfsException(Kind.NOT_A_DIRECTORY, "Not a directory: " + root);
    }
    if (!holdsStorage(root.toRealPath())) {
      return;
    }
    if (writable) {
      throw new UfsException(
          Kind.REFUSED,
          "Masters keep their own state in "
              + root
              + ", so an `rm -R` there would destroy the cluster; mount another directory, or mount"
              + " this one read-only");
    }
    LOG.warn("The mounted directory {} contains the storage of a master", root);
  }

  /**
   * A filer that keeps permissions in ACLs that it does not show can report 0777 for everything.
   * Every user could then list, rename and delete with the master's rights.
   *
   * @throws UfsException REFUSED
   */
  static void refuseHiddenAcls(Path root) throws IOException {
    Path real = root.toRealPath();
    boolean openToAll = (FileAttributes.of(real).mode() & (STICKY | OTHERS_WRITE)) == OTHERS_WRITE;
    if (openToAll && !HostDisks.holds(real) && !showsAcls(real)) {
      throw new UfsException(
          Kind.REFUSED,
          root
              + " is writable by all users, and its file system shows no ACLs, as on a filer that"
              + " hides them. Use NFSv4 with ACLs. If the modes alone decide"
              + " there, set the option "
              + AclReader.IGNORE
              + "=true");
    }
  }

  /** An ACL that cannot be read is not hidden: it closes its entry. */
  private static boolean showsAcls(Path directory) throws IOException {
    try {
      // Some NFSv4 clients report a missing POSIX ACL instead of missing support.
      return Libc.unavailableReason().isPresent()
          || Libc.attribute(directory, AclReader.NFS4).isPresent()
          || (!Files.getFileStore(directory).type().equals("nfs4")
              && Libc.attribute(directory, AclReader.ACCESS).isPresent());
    } catch (AccessDeniedException e) {
      return true;
    }
  }

  private boolean holdsStorage(Path real) throws IOException {
    if (Files.exists(ownFiles) && ownFiles.toRealPath().startsWith(real)) {
      return true;
    }
    for (Path above = real; above != null; above = above.getParent()) {
      if (Files.exists(above.resolve(IDENTITY)) && Files.isDirectory(above.resolve(LOG_OF_RAFT))) {
        return true;
      }
    }
    return false;
  }
}
