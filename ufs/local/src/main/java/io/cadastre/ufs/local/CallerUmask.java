package io.cadastre.ufs.local;

import io.cadastre.core.file.Libc;
import java.util.OptionalInt;

/**
 * Lets this thread create an entry with a caller's umask, until it is closed.
 *
 * <p>Below an inheritable NFSv4 ACL, only the server knows the mode of a new entry, and a later
 * chmod can discard the inherited ACL. Whether the umask applies depends on the client and the
 * server: NFSv4.2 can send it apart from the mode (RFC 8275), and earlier versions cannot. The same
 * mode and umask as in the caller's own system call give the same result in each case.
 */
final class CallerUmask implements AutoCloseable {
  private final OptionalInt previous;
  private final int mode;

  /**
   * @param mode the requested mode after the caller's umask
   * @param unmasked the requested mode before it
   */
  CallerUmask(int mode, int unmasked) {
    int umask = unmasked & ~mode & FileAttributes.PERMISSIONS;
    previous =
        Libc.unavailableReason().isEmpty() ? Libc.setThreadUmask(umask) : OptionalInt.empty();
    // The master's own umask may stand in for the caller's only if it removes at least as much.
    this.mode = previous.isPresent() || (umask & ~ProcessRights.umask()) == 0 ? unmasked : mode;
  }

  /** The mode for the system call. */
  int mode() {
    return mode;
  }

  @Override
  public void close() {
    previous.ifPresent(Libc::setThreadUmask);
  }
}
