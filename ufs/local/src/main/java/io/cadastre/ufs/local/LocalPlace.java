package io.cadastre.ufs.local;

import io.cadastre.ufs.spi.StorePlace;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Names the place of a directory whichever host mounts it: by the server of a network file system,
 * or the UUID of a disk's. What has neither, as a file system in memory, is told by its host.
 */
final class LocalPlace {
  private static final Pattern UUID =
      Pattern.compile(" " + FileSystemClaims.FILE_SYSTEM + "=(\\S+)");
  private static final Pattern ESCAPED = Pattern.compile("\\\\([0-7]{3})");
  private static final List<String> HOST_IDS =
      List.of("/etc/machine-id", "/proc/sys/kernel/hostname");

  /**
   * A file system as a host shows it.
   *
   * @param top what of it is shown, from its own root
   * @param mountPoint where
   */
  private record Mounted(String device, String top, String mountPoint, String type, String source) {
    /** A line of `/proc/self/mountinfo`; empty if it is of another form. */
    static Optional<Mounted> parse(String line) {
      String[] halves = line.split(" - ", 2);
      String[] mount = halves[0].split(" ");
      String[] fileSystem = halves.length < 2 ? new String[0] : halves[1].split(" ");
      return mount.length < 5 || fileSystem.length < 2
          ? Optional.empty()
          : Optional.of(
              new Mounted(
                  mount[2], plain(mount[3]), plain(mount[4]), fileSystem[0], plain(fileSystem[1])));
    }

    /** Blanks and the like are written as octal numbers, bytes as they are. */
    private static String plain(String text) {
      Matcher escaped = ESCAPED.matcher(text);
      String bytes =
          escaped.replaceAll(found ->
              Matcher.quoteReplacement(String.valueOf((char) Integer.parseInt(found.group(1), 8))));
      return new String(bytes.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
    }

    boolean holds(Path directory) {
      return directory.startsWith(mountPoint);
    }

    /** The directory's path from the root of the file system. */
    String within(Path directory) {
      return StorePlace.trimmed(top) + "/" + Path.of(mountPoint).relativize(directory);
    }
  }

  private LocalPlace() {}

  /** Reads the mount table. */
  static StorePlace of(Path root, FileSystemClaims claims) throws IOException {
    List<String> mounts =
        Files.readAllLines(Path.of("/proc/self/mountinfo"), StandardCharsets.ISO_8859_1);
    long device = FileAttributes.ofTarget(root).device();
    return of(root.toRealPath(), mounts, source -> claims.of(source, device), hostId());
  }

  /** What a host knows of a file system by the name of its device. */
  interface Claims {
    String of(String source);
  }

  /**
   * @param directory without symbolic links
   * @param mounts lines as in `/proc/self/mountinfo`
   */
  static StorePlace of(Path directory, List<String> mounts, Claims claims, String hostId) {
    Mounted innermost = null;
    for (String line : mounts) {
      Optional<Mounted> mounted = Mounted.parse(line).filter(found -> found.holds(directory));
      // Of two at one place the later hides the other.
      if (mounted.isPresent()
          && (innermost == null
              || mounted.get().mountPoint().length() >= innermost.mountPoint().length())) {
        innermost = mounted.get();
      }
    }
    if (innermost != null) {
      Optional<StorePlace> export = ofExport(innermost.source());
      if (innermost.type().startsWith("nfs") && export.isPresent()) {
        String tunnel =
            export.get().isNfsTunnel() ? "(" + firstMountPoint(innermost, mounts) + ")" : "";
        return place(
            export.get().realm() + tunnel, export.get().path() + "/" + innermost.within(directory));
      }
      Matcher uuid = UUID.matcher(claims.of(innermost.source()));
      if (uuid.find()) {
        return place("disk:" + uuid.group(1), innermost.within(directory));
      }
    }
    return place("host:" + hostId, directory.toString());
  }

  /** The place of an NFS export, from its {@code server:/path}; empty for another form. */
  static Optional<StorePlace> ofExport(String source) {
    int path = source.indexOf(":/");
    return path > 0
        ? Optional.of(place("nfs:" + source.substring(0, path), source.substring(path + 1)))
        : Optional.empty();
  }

  /**
   * Distinguishes the file systems behind tunnels. All masters mount one at the same path, whereas
   * the port of its tunnel changes with each mount. Bind mounts share the device of the original.
   */
  private static String firstMountPoint(Mounted mounted, List<String> mounts) {
    return mounts.stream()
        .flatMap(line -> Mounted.parse(line).stream())
        .filter(other -> other.device().equals(mounted.device()))
        .findFirst()
        .orElse(mounted)
        .mountPoint();
  }

  private static StorePlace place(String realm, String path) {
    return new StorePlace(realm, StorePlace.trimmed(path.replaceAll("/+", "/")));
  }

  private static String hostId() throws IOException {
    for (String file : HOST_IDS) {
      if (Files.isReadable(Path.of(file))) {
        String id = KernelSetting.read(Path.of(file));
        if (!id.isEmpty()) {
          return id;
        }
      }
    }
    return "unknown";
  }
}
