package io.cadastre.ufs.local;

import io.cadastre.ufs.spi.UfsListing.UnreadableEntry;
import io.cadastre.ufs.spi.UfsStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotLinkException;
import java.nio.file.Path;

/** Builds a status from file attributes, with owner names, link target and ACL. Thread-safe. */
final class StatusReader {
  private final PrincipalNames names;
  private final AclReader acls;

  StatusReader(PrincipalNames names, AclReader acls) {
    this.names = names;
    this.acls = acls;
  }

  UfsStatus status(String name, FileAttributes attributes, Path path)
      throws IOException, UnreadableException {
    String linkTarget = linkTarget(attributes, path);
    AclReader.Permissions permissions = acls.read(path, attributes);
    for (int attempt = 1; attributes.isDirectory() && acls.applies(attributes); attempt++) {
      // With the mode from before `setfacl -b` and the ACL from after it, the old mask would pass
      // for the group's rights, and open the whole subtree.
      FileAttributes now = FileAttributes.of(path);
      if (now.mode() == attributes.mode()) {
        break;
      }
      if (attempt == ConcurrentChangeException.MAX_ATTEMPTS) {
        throw new IOException("its mode changed while its ACL was read");
      }
      attributes = now;
      linkTarget = linkTarget(attributes, path);
      permissions = acls.read(path, attributes);
    }
    String owner = names.user(attributes.uid(), path);
    UfsStatus status =
        attributes
            .withMode(permissions.mode())
            .toStatus(name, owner, names.group(attributes.gid(), path), linkTarget)
            .withAcl(permissions.acl());
    boolean isMountPoint =
        attributes.isDirectory()
            && !name.isEmpty()
            && FileAttributes.ofTarget(path.getParent()).device() != attributes.device();
    return isMountPoint ? status.asFileSystemRoot() : status;
  }

  /**
   * The target of a link, empty for anything else.
   *
   * @throws UnreadableException for a special file, or a target that is not UTF-8
   */
  private static String linkTarget(FileAttributes attributes, Path path)
      throws IOException, UnreadableException {
    if (attributes.isSpecial()) {
      throw new UnreadableException(UnreadableEntry.SPECIAL_FILE);
    }
    if (!attributes.isSymlink()) {
      return "";
    }
    Path target;
    try {
      target = Files.readSymbolicLink(path);
    } catch (NotLinkException e) {
      // Replaced since its attributes were read. The caller reads them again.
      NoSuchFileException gone = new NoSuchFileException(path.toString());
      gone.initCause(e);
      throw gone;
    }
    String text = target.toString();
    if (!ExactNames.isExact(text, target)) {
      throw new UnreadableException("symbolic link to a name that is not UTF-8");
    }
    return text;
  }
}
