package io.cadastre.server.namespace.operation;

import io.cadastre.core.api.proto.Mount;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.mount.MountOption;
import io.cadastre.server.transaction.access.Resolution;
import io.cadastre.ufs.spi.UfsSettings;
import io.cadastre.ufs.spi.UnderFileSystem;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The mount settings of a store without owners: the mount point's owner, group and mode, and the
 * option {@link MountOption#INHERIT}. Stateless.
 */
final class MountOwnership {
  private static final int LIST = 05;
  private static final int ENTER = 01;
  private static final int GROUP_SHIFT = 3;
  private static final int OWNER_SHIFT = 6;

  private MountOwnership() {}

  /** Checks the values of a request. */
  static void check(Mount request) {
    if (request.hasOwner()) {
      SetAttributesOperation.checkName("owner", request.getOwner());
    }
    if (request.hasGroup()) {
      SetAttributesOperation.checkName("group", request.getGroup());
    }
    if (request.hasMode()) {
      NewInode.checkMode(request.getMode());
    }
  }

  /** Checks an option's value, if it is the option for inheritance. */
  static void checkOption(String name, String value) {
    if (name.equals(MountOption.INHERIT)) {
      UfsSettings.of(Map.of(name, value)).flag(name);
    }
  }

  static boolean isRequested(Mount request) {
    return request.hasOwner() || request.hasGroup() || request.hasMode();
  }

  static boolean hasOption(List<MountOption> options) {
    return options.stream().anyMatch(option -> option.name().equals(MountOption.INHERIT));
  }

  static void requireNoOwners(UnderFileSystem store) {
    if (store.supportsOwnership()) {
      throw new MetadataException(
          ErrorCode.INVALID_ARGUMENT,
          "A mount's owner, group, mode and "
              + MountOption.INHERIT
              + " apply only to a store without owners, such as a bucket. A store of type '"
              + store.type()
              + "' has its own; change them in the store");
    }
  }

  /** The options of a new mount, which inherits unless an option says otherwise. */
  static List<MountOption> withDefault(List<MountOption> options) {
    List<MountOption> all = new ArrayList<>(options);
    if (!hasOption(options)) {
      all.add(new MountOption(MountOption.INHERIT, "true"));
    }
    return all;
  }

  /** A sentence that says who can list a mount point. */
  static String describe(Resolution target, InodeBody mountPoint) {
    boolean reachable =
        target.directories().stream().allMatch(above -> (above.access().mode() & ENTER) != 0);
    return String.format(
        Locale.ROOT,
        "%s (%s:%s, mode %04o) can be listed by %s%s.",
        target.path(),
        mountPoint.getOwner(),
        mountPoint.getGroup(),
        mountPoint.getMode(),
        listers(mountPoint),
        reachable ? "" : ", if they can enter " + target.path().parent());
  }

  private static String listers(InodeBody directory) {
    int mode = directory.getMode();
    boolean others = (mode & LIST) == LIST;
    // The first class that fits a user decides, so a class with fewer rights is an exception.
    List<String> differing = new ArrayList<>();
    if (((mode >> OWNER_SHIFT & LIST) == LIST) != others) {
      differing.add("the user " + directory.getOwner());
    }
    if (((mode >> GROUP_SHIFT & LIST) == LIST) != others) {
      differing.add("the group " + directory.getGroup());
    }
    if (others) {
      return differing.isEmpty()
          ? "all users"
          : "all users except " + String.join(" and ", differing);
    }
    return differing.isEmpty()
        ? "superusers only"
        : String.join(", ", differing) + " and superusers";
  }
}
