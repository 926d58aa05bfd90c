package io.cadastre.ufs.local;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;

/**
 * The names that Linux's NFS client gives to a file that is unlinked while it is open ("silly
 * rename"). The client removes such a name when the file is closed. Until then, the name can be
 * neither moved nor removed on that host. Stateless.
 */
final class SillyNames {
  private static final String PREFIX = ".nfs";

  /** The inode number and a counter. */
  private static final Pattern FORM = Pattern.compile("\\.nfs[0-9a-f]{24}");

  private SillyNames() {}

  /** A new name of that form for a file. */
  static String of(FileAttributes file) {
    return String.format(
        Locale.ROOT, "%s%016x%08x", PREFIX, file.inode(), ThreadLocalRandom.current().nextInt());
  }

  /**
   * Whether an entry is such a name of a file that also has another name, as {@link FileMover}
   * leaves it. The store does not show these entries, because the file would appear twice.
   */
  static boolean isSurplus(String name, Path entry) throws IOException {
    return name.startsWith(PREFIX)
        && FORM.matcher(name).matches()
        && !Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)
        && (int) Files.getAttribute(entry, "unix:nlink", LinkOption.NOFOLLOW_LINKS) > 1;
  }
}
