package io.cadastre.hadoop.write;

import io.cadastre.hadoop.namespace.Cluster;
import io.cadastre.hadoop.store.Place;
import io.cadastre.hadoop.store.Stores;
import java.io.File;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.logging.Logger;
import java.util.regex.Pattern;
import org.apache.hadoop.fs.ChecksumFileSystem;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.util.Shell;

/** The local disk as a side of a copy. Without POSIX permissions, it reports no access. */
final class DiskSide implements Side {
  /** Where {@code ls -l} marks an ACL. Java cannot read one. */
  private static final int ACL_MARK = 10;

  /** A line of nfs4_getfacl that allows or denies something to a named user or group. */
  private static final Pattern NAMED_NFS4_ENTRY =
      Pattern.compile("^[AD]:\\w*:(?!(OWNER|GROUP|EVERYONE)@:)", Pattern.MULTILINE);

  static final String USER_XATTR = "user.";

  private static final AtomicBoolean WARNED_OF_NFS4 = new AtomicBoolean();

  private final FileSystem local;

  DiskSide(FileSystem local) {
    this.local = local;
  }

  static java.nio.file.Path onDisk(Path path) throws IOException {
    return Stores.onDisk(path)
        .orElseThrow(() ->
            new IOException("This JVM cannot encode the name " + path + "; use a UTF-8 locale"));
  }

  static Path inHadoop(java.nio.file.Path path) {
    return new Path(new File(path.toString()).toURI());
  }

  @Override
  public Place place(Path path) {
    return new Place(path, "");
  }

  @Override
  public Version version(Path path) throws IOException {
    BasicFileAttributes copied = attributes(path);
    return new Version() {
      @Override
      public long length() {
        // The size of a pipe or of a file in /proc says nothing.
        return copied.isRegularFile() && !onProc(path) ? copied.size() : 0;
      }

      @Override
      public long modifiedMillis() {
        return copied.lastModifiedTime().toMillis();
      }

      @Override
      public void delete(boolean targetUnknown) throws IOException {
        if (!fingerprint(attributes(path)).equals(fingerprint(copied))) {
          throw Cluster.changed(path);
        }
        local.delete(path, false);
      }
    };
  }

  private static boolean onProc(Path path) {
    return path.toUri().getPath().matches("/(proc|sys)/.*");
  }

  private static BasicFileAttributes attributes(Path path) throws IOException {
    try {
      return Files.readAttributes(onDisk(path), BasicFileAttributes.class);
    } catch (NoSuchFileException e) {
      throw new FileNotFoundException("File " + path + " does not exist");
    }
  }

  private static List<Object> fingerprint(BasicFileAttributes file) {
    return Arrays.asList(file.fileKey(), file.size(), file.lastModifiedTime());
  }

  @Override
  public boolean has(Path path) throws IOException {
    return Files.exists(onDisk(path));
  }

  @Override
  public boolean isFile(Path path) throws IOException {
    return Files.isRegularFile(onDisk(path));
  }

  @Override
  public Optional<Access> access(Path path) throws IOException {
    PosixFileAttributeView view =
        Files.getFileAttributeView(onDisk(path), PosixFileAttributeView.class);
    if (view == null || !has(path)) {
      return Optional.empty();
    }
    PosixFileAttributes found = view.readAttributes();
    String symbols = PosixFilePermissions.toString(found.permissions());
    String listed = Shell.execCommand("ls", "-ldnL", onDisk(path).toString());
    return Optional.of(
        new Access(
            found.owner().getName(),
            found.group().getName(),
            FsPermission.valueOf("-" + symbols).toShort(),
            listed.charAt(ACL_MARK) == '+' || hasNfs4Acl(onDisk(path))
                ? null
                : Collections.emptyList()));
  }

  static boolean isOnNfs4(java.nio.file.Path path) {
    try {
      return Files.getFileStore(path).type().equals("nfs4");
    } catch (IOException notInTheMountTable) {
      return false;
    }
  }

  /** Many versions of ls do not mark an NFSv4 ACL. */
  private static boolean hasNfs4Acl(java.nio.file.Path path) {
    try {
      return isOnNfs4(path)
          && NAMED_NFS4_ENTRY.matcher(Shell.execCommand("nfs4_getfacl", path.toString())).find();
    } catch (Shell.ExitCodeException serverHasNoAcls) {
      return false;
    } catch (IOException e) {
      if (!WARNED_OF_NFS4.getAndSet(true)) {
        Logger.getLogger(DiskSide.class.getName())
            .warning(
                "Cannot read the ACL of "
                    + path
                    + " or of other files on NFSv4, so a move may grant what an ACL denies."
                    + " Install nfs4_getfacl: "
                    + e.getMessage());
      }
      return false;
    }
  }

  @Override
  public void adopt(Path path, Access current, Access model) throws IOException {
    adopt(onDisk(path), model);
  }

  /** Sets the model's group and owner, as far as this process may. */
  static void adopt(java.nio.file.Path path, Access model) {
    UserPrincipalLookupService names = path.getFileSystem().getUserPrincipalLookupService();
    PosixFileAttributeView view = Files.getFileAttributeView(path, PosixFileAttributeView.class);
    try {
      view.setGroup(names.lookupPrincipalByGroupName(model.group));
    } catch (IOException e) {
      // The entry keeps its own, and the mode allows for that.
    }
    try {
      view.setOwner(names.lookupPrincipalByName(model.owner));
    } catch (IOException e) {
      // Only root may give an entry away.
    }
  }

  @Override
  public void setMode(Path path, int mode) throws IOException {
    Files.setPosixFilePermissions(onDisk(path), permissions(new FsPermission((short) mode)));
  }

  static Set<PosixFilePermission> permissions(FsPermission mode) {
    return PosixFilePermissions.fromString(
        mode.getUserAction().SYMBOL + mode.getGroupAction().SYMBOL + mode.getOtherAction().SYMBOL);
  }

  @Override
  public void setModified(Path path, long millis) throws IOException {
    Files.setLastModifiedTime(onDisk(path), FileTime.fromMillis(millis));
  }

  @Override
  public Map<String, byte[]> xattrsInStore(Path path) throws IOException {
    return xattrsOf(onDisk(path));
  }

  static Map<String, byte[]> xattrsOf(java.nio.file.Path file) throws IOException {
    Map<String, byte[]> xattrs = new TreeMap<>();
    try {
      Files.readAttributes(file, "user:*")
          .forEach((name, value) -> xattrs.put(USER_XATTR + name, (byte[]) value));
    } catch (IOException | UnsupportedOperationException e) {
      if (Files.getFileStore(file).supportsFileAttributeView("user")) {
        throw e;
      }
    }
    return xattrs;
  }

  @Override
  public void setXattrInStore(Path path, String name, byte[] value) throws IOException {
    setXattr(onDisk(path), name, value);
  }

  static void setXattr(java.nio.file.Path file, String name, byte[] value) throws IOException {
    Files.setAttribute(file, "user:" + name.substring(USER_XATTR.length()), value);
  }

  @Override
  public boolean deleteIfEmpty(Path path) throws IOException {
    java.nio.file.Path directory = onDisk(path);
    if (!Files.isDirectory(directory)) {
      return false;
    }
    if (local instanceof ChecksumFileSystem && local.listStatus(path).length == 0) {
      // Hadoop hides the checksums of files that no longer exist.
      try (DirectoryStream<java.nio.file.Path> left =
          Files.newDirectoryStream(directory, ".*.crc")) {
        for (java.nio.file.Path checksum : left) {
          Files.delete(checksum);
        }
      }
    }
    try {
      Files.delete(directory);
      return true;
    } catch (DirectoryNotEmptyException e) {
      return false;
    }
  }
}
