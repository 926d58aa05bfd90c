package io.cadastre.hadoop;

import io.cadastre.hadoop.http.Refusal;
import io.cadastre.hadoop.namespace.Cluster;
import io.cadastre.hadoop.namespace.Entry;
import io.cadastre.hadoop.store.Mounts;
import io.cadastre.hadoop.store.Stores;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.logging.Logger;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.CommonConfigurationKeysPublic;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.FilterFileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.Trash;
import org.apache.hadoop.fs.permission.FsCreateModes;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.security.AccessControlException;

/**
 * A user's trash directories. Hadoop moves a file to the trash by a rename, which cannot leave its
 * mount, so each mount has its own: {@code MOUNT/.Trash-USER}. The mount that contains the user's
 * home directory uses Hadoop's default, {@code HOME/.Trash}. Thread-safe.
 */
final class TrashRoots {
  private static final String PREFIX = ".Trash-";
  private static final FsPermission PRIVATE =
      FsCreateModes.applyUMask(new FsPermission("700"), new FsPermission("077"));

  private final FileSystem files;
  private final Cluster cluster;
  private final Stores stores;

  TrashRoots(FileSystem files, Cluster cluster, Stores stores) {
    this.files = files;
    this.cluster = cluster;
    this.stores = stores;
  }

  /** The trash for a qualified path; empty if it is Hadoop's default. */
  Optional<Path> of(Path path) {
    try {
      Mounts mounts = cluster.mounts();
      Optional<String> mount = mounts.containing(path);
      return !mount.isPresent() || mount.equals(mounts.containing(files.getHomeDirectory()))
          ? Optional.empty()
          : Optional.of(own(mount.get(), cluster.user()));
    } catch (IOException e) {
      // Hadoop allows no failure here. The move to the trash follows, and reports it.
      return Optional.empty();
    }
  }

  private Path own(String mount, String user) {
    return Stores.below(directory(mount), PREFIX + user);
  }

  private Path directory(String path) {
    return files.makeQualified(new Path(null, null, path));
  }

  /** The minutes for which the store of a path keeps deleted files; 0 if it has no such setting. */
  long intervalOfStore(Path path) throws IOException {
    Optional<Path> store = cluster.mounts().storeOf(path);
    // The other stores have no server to ask, and an engine may lack their file system.
    return store.isPresent() && Stores.isInHdfs(store.get())
        ? stores.of(store.get()).getServerDefaults(store.get()).getTrashInterval()
        : 0;
  }

  /** The trash directories of all mounts that can be reached. */
  List<FileStatus> inMounts(boolean allUsers) {
    List<FileStatus> found = new ArrayList<>();
    try {
      String user = cluster.user();
      for (String mount : cluster.mounts().writablePaths()) {
        try {
          if (allUsers) {
            Collections.addAll(
                found, files.listStatus(directory(mount), p -> p.getName().startsWith(PREFIX)));
          } else {
            found.add(checked(own(mount, user), user));
          }
        } catch (FileNotFoundException e) {
          // Nothing has been deleted there.
        } catch (IOException e) {
          warn(mount, e);
        }
      }
    } catch (IOException e) {
      warn("the mounts", e);
    }
    found.removeIf(root -> !root.isDirectory());
    return found;
  }

  private static void warn(Object where, IOException cause) {
    Logger.getLogger(TrashRoots.class.getName())
        .warning("Cannot empty the trash of " + where + ": " + cause);
  }

  /** Prepares the user's trash, if a directory is about to be created in it. */
  void beforeMkdirs(Path path) throws IOException {
    if (!path.toUri().getPath().contains("/" + PREFIX)) {
      return;
    }
    Optional<String> mount = cluster.mounts().containing(path);
    String user = cluster.user();
    if (!mount.isPresent() || !path.toString().startsWith(own(mount.get(), user) + "/")) {
      return;
    }
    Path trash = own(mount.get(), user);
    try {
      cluster.create("mkdir", PRIVATE, "path", trash.toUri().getPath(), "parents", true);
    } catch (Refusal e) {
      if (!e.is("PERMISSION_DENIED")) {
        throw unusable(trash, user, e.getMessage());
      }
      try {
        // The rest of the path shows the master that the user can delete something in this mount.
        cluster.create("mkdir", PRIVATE, "path", path.toUri().getPath(), "parents", true);
      } catch (Refusal denied) {
        throw unusable(trash, user, denied.getMessage());
      }
    }
    expire(checked(trash, user));
  }

  /**
   * Refuses a directory that another user has planted or can enter. The owner of the mount's root
   * controls all its entries anyway, and owns those that a master could not give away.
   */
  private FileStatus checked(Path trash, String user) throws IOException {
    Entry found;
    try {
      found = cluster.refresh(trash.toUri().getPath());
    } catch (Refusal e) {
      throw e.forHadoop(trash.toString());
    }
    if (!found.isDirectory()) {
      throw unusable(trash, user, "It is not a directory");
    } else if (!found.owner().equals(user)
        && !found.owner().equals(files.getFileStatus(trash.getParent()).getOwner())) {
      throw unusable(trash, user, "It belongs to " + found.owner());
    } else if ((found.mode().toShort() & 077) != 0) {
      throw unusable(trash, user, "Its mode " + found.mode() + " admits other users");
    }
    return found.status(trash);
  }

  /** Not a subclass that Hadoop's trash would answer by trying another name. */
  private static IOException unusable(Path trash, String user, String reason) {
    return new AccessControlException(
        "Cannot use the trash "
            + trash
            + ". "
            + reason
            + ". It must be a directory of "
            + user
            + " with the mode 700");
  }

  /**
   * Does the work of the NameNode's emptier, which does not know this directory. A checkpoint
   * changes the directory's modification time, so this runs at most once in each interval.
   */
  private void expire(FileStatus trash) {
    try {
      long minutes = intervalOfStore(trash.getPath());
      long ageMillis = System.currentTimeMillis() - trash.getModificationTime();
      if (minutes == 0 || ageMillis < TimeUnit.MINUTES.toMillis(minutes)) {
        return;
      }
      Configuration settings = new Configuration(files.getConf());
      settings.setLong(CommonConfigurationKeysPublic.FS_TRASH_INTERVAL_KEY, minutes);
      FileSystem withOneTrash =
          new FilterFileSystem(files) {
            @Override
            public Collection<FileStatus> getTrashRoots(boolean allUsers) {
              return Collections.singletonList(trash);
            }
          };
      Trash emptier = new Trash(withOneTrash, settings);
      emptier.expunge();
      emptier.checkpoint();
    } catch (IOException e) {
      warn(trash.getPath(), e);
    }
  }
}
