package io.cadastre.ufs.hdfs;

import io.cadastre.ufs.spi.MountWarnings;
import io.cadastre.ufs.spi.PermissionRules;
import io.cadastre.ufs.spi.RootCheck;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.StoreLookup;
import io.cadastre.ufs.spi.UfsAttributes;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import io.cadastre.ufs.spi.UfsListing;
import io.cadastre.ufs.spi.UfsLocation;
import io.cadastre.ufs.spi.UfsPath;
import io.cadastre.ufs.spi.UfsSettings;
import io.cadastre.ufs.spi.UfsStatus;
import io.cadastre.ufs.spi.UnderFileSystem;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.hadoop.fs.Options.Rename;
import org.apache.hadoop.hdfs.protocol.HdfsFileStatus;

/**
 * A store in a directory of HDFS. It sends its requests directly to the name node, path by path,
 * and none to data nodes.
 *
 * <p>Each request checks its deadline before it is sent. After that, only the timeouts of Hadoop's
 * client bound it ({@code ipc.client.*}, {@code dfs.client.failover.*}), which are the same for all
 * requests. The {@code DeadlineUnderFileSystem} around this class releases the caller earlier.
 *
 * <p>Known limits:
 *
 * <ul>
 *   <li>Preconditions, and the absence of a directory that is to be created, are checked just
 *       before the change. Another program can act in between.
 *   <li>The root's identity is its inode id and the service's name. Another cluster with that name
 *       and the same id at the path is not detected.
 *   <li>Symbolic links are shown if a cluster has them, which no released name node allows.
 *   <li>Snapshots are not mirrored.
 * </ul>
 */
final class HdfsUnderFileSystem implements UnderFileSystem {
  private final HdfsConnection connection;
  private final HdfsTree tree;
  private final AclReader acls;
  private final AttributeWriter writer;
  private final EntryCreator creator;
  private final UfsLocation location;
  private final int pageEntries;
  private final RootCheck root = new RootCheck(Duration.ZERO, this::identify);

  HdfsUnderFileSystem(UfsLocation location, HdfsConnection connection, UfsSettings settings) {
    this(location, connection, settings.listingPageEntries(), Optional.empty());
  }

  private HdfsUnderFileSystem(
      UfsLocation location, HdfsConnection connection, int pageEntries, Optional<String> user) {
    this.location = location;
    this.connection = connection;
    this.tree = new HdfsTree(location, connection, user);
    this.acls = new AclReader(tree, connection);
    this.writer = new AttributeWriter(tree);
    this.creator = new EntryCreator(tree, connection, writer);
    this.pageEntries = pageEntries;
  }

  @Override
  public boolean supportsImpersonation() {
    return connection.impersonatesCallers();
  }

  @Override
  public UnderFileSystem impersonating(String user) {
    return supportsImpersonation()
        ? new HdfsUnderFileSystem(location, connection, pageEntries, Optional.of(user))
        : this;
  }

  @Override
  public String type() {
    return HdfsUnderFileSystemFactory.SCHEME;
  }

  @Override
  public String uriOf(String path) {
    return tree.uriOf(UfsPath.check(path));
  }

  @Override
  public String rootIdentity(StoreDeadline deadline) {
    return root.identity(deadline);
  }

  private String identify(StoreDeadline deadline) {
    return "hdfs:" + location.authority() + ":" + tree.root(deadline).getFileId();
  }

  @Override
  public void checkMount(boolean writable, StoreDeadline deadline) {
    if (writable && !connection.hasChosenWriter()) {
      throw new UfsException(
          Kind.REFUSED,
          "A writable mount of HDFS needs the option hdfs.proxy.user. With true, changes run as"
              + " the caller, so the NameNode's policies, such as Ranger's, apply. With false, they"
              + " run as the mount's user, and only modes and ACLs are checked");
    }
    if (connection.authorizer().isPresent() && !connection.hasChosenWriter()) {
      throw new UfsException(
          Kind.REFUSED,
          "The NameNode's policies ("
              + connection.authorizer().get()
              + ") would not hide names, because Cadastre checks reads by modes and ACLs alone."
              + " To accept that, set the option hdfs.proxy.user to true or false");
    }
    HdfsFileStatus root;
    try {
      root = tree.look("", deadline);
    } catch (UfsException e) {
      // For an existing mount this is an outage, which ends when somebody repairs the setup.
      throw e.getCause() instanceof KeytabLogin.SetupException
          ? new UfsException(Kind.REFUSED, e.getMessage(), e)
          : e;
    }
    if (root == null) {
      throw new UfsException(Kind.ABSENT, "There is no directory " + uriOf(""));
    }
    if (!root.isDirectory()) {
      throw new UfsException(Kind.NOT_A_DIRECTORY, "Not a directory: " + uriOf(""));
    }
  }

  @Override
  public List<String> mountWarnings(boolean writable, StoreDeadline deadline) {
    if (!writable || supportsImpersonation()) {
      return List.of();
    }
    deadline.check();
    try {
      // Like a change of owner, this request is for superusers only.
      connection.nameNode().getCurrentEditLogTxid();
      return List.of();
    } catch (IOException e) {
      UfsException failure = HdfsErrors.failed("check the mount's rights on", uriOf(""), e);
      if (failure.kind() != Kind.DENIED) {
        throw failure;
      }
      return List.of(MountWarnings.keepsDirectories("the mount's HDFS user", this));
    }
  }

  @Override
  public String ownerRemedy() {
    return "Set the mount option hdfs.proxy.user=true, or make the mount's user an HDFS superuser;"
        + " see docs/stores/hdfs.md";
  }

  @Override
  public StoreLookup status(String path, StoreDeadline deadline) {
    UfsPath.check(path);
    try {
      HdfsFileStatus found =
          path.isEmpty() ? tree.root(deadline) : tree.look(tree.check(path), deadline);
      Optional<UfsStatus> status = acls.status(path, found, deadline);
      if (status.isEmpty() && path.isEmpty()) {
        throw new UfsException(Kind.UNKNOWN, "The root " + uriOf("") + " no longer exists");
      }
      return status.map(StoreLookup::present).orElseGet(() -> absentIfRooted(deadline));
    } catch (UfsException e) {
      UfsException failure =
          e.kind() == Kind.DENIED && !isAbsence(e) ? tree.explain(e, path, deadline) : e;
      return isAbsence(failure) ? absentIfRooted(deadline) : StoreLookup.unknown(failure);
    }
  }

  @Override
  public boolean isOpenForWriting(String path, StoreDeadline deadline) {
    UfsPath.check(path);
    try {
      return !tree.ask(
          "stat",
          path,
          deadline,
          () -> connection.nameNode().isFileClosed(tree.absolute(tree.check(path))));
    } catch (UfsException e) {
      if (isAbsence(e)) {
        return false;
      }
      throw e;
    }
  }

  /** A path below a file is absent, and so is one with a name that HDFS does not allow. */
  private static boolean isAbsence(UfsException failure) {
    return HdfsTree.isBelowFile(failure)
        || failure.kind() == Kind.ABSENT
        || HdfsErrors.isInvalidName(failure);
  }

  private StoreLookup absentIfRooted(StoreDeadline deadline) {
    try {
      tree.root(deadline);
      return StoreLookup.ABSENT;
    } catch (UfsException e) {
      return StoreLookup.unknown(e);
    }
  }

  @Override
  public UfsListing list(String path, String startAfter, StoreDeadline deadline) {
    tree.check(path);
    deadline.check();
    // Create the connection now, so that a closed store fails immediately.
    connection.nameNode();
    return new HdfsListing(
        tree, connection, path, startAfter == null ? "" : startAfter, pageEntries);
  }

  @Override
  public UfsStatus createDirectory(String path, UfsAttributes attributes, StoreDeadline deadline) {
    checkChange(path, "create");
    HdfsFileStatus made = creator.directory(path, attributes, deadline);
    return attributes.isEmpty() && !made.hasAcl()
        ? StatusReader.status(UfsPath.name(path), made)
        : afterChange(path, deadline);
  }

  @Override
  public UfsStatus createFile(String path, UfsAttributes attributes, StoreDeadline deadline) {
    checkChange(path, "create");
    creator.file(path, attributes, deadline);
    // Completing the file has changed its modification time.
    return afterChange(path, deadline);
  }

  @Override
  public void delete(String path, String expectedFingerprint, StoreDeadline deadline) {
    checkChange(path, "delete");
    checkExpected(path, expectedFingerprint, deadline);
    delete(path, false, deadline);
  }

  /** Takes one request, because the name node removes the whole subtree atomically. */
  @Override
  public void deleteRecursive(String path, StoreDeadline deadline) {
    checkChange(path, "delete");
    delete(path, true, deadline);
  }

  private void delete(String path, boolean recursive, StoreDeadline deadline) {
    boolean deleted;
    try {
      deleted =
          tree.change(
              "delete",
              path,
              deadline,
              nameNode -> nameNode.delete(tree.absolute(path), recursive));
    } catch (UfsException e) {
      throw absentNotBelowFile(tree.explain(e, path, deadline));
    }
    if (!deleted) {
      throw absentNotBelowFile(tree.explainAbsent(path, deadline));
    }
  }

  /** For a request that creates nothing, a path below a file is absent. */
  private static UfsException absentNotBelowFile(UfsException failure) {
    return failure.kind() == Kind.NOT_A_DIRECTORY
        ? new UfsException(Kind.ABSENT, failure.getMessage(), failure)
        : failure;
  }

  @Override
  public UfsStatus rename(
      String source, String destination, String expectedFingerprint, StoreDeadline deadline) {
    return move(source, destination, expectedFingerprint, false, null, deadline);
  }

  @Override
  public UfsStatus replace(
      String source,
      String destination,
      String expectedFingerprint,
      String replacedFingerprint,
      StoreDeadline deadline) {
    return move(
        source,
        destination,
        expectedFingerprint,
        !source.equals(destination),
        replacedFingerprint,
        deadline);
  }

  private UfsStatus move(
      String source,
      String destination,
      String expectedFingerprint,
      boolean replaces,
      String replacedFingerprint,
      StoreDeadline deadline) {
    checkChange(source, "rename");
    checkChange(destination, "rename to");
    if (UfsPath.isPrefix(source, destination) && !source.equals(destination)) {
      throw new UfsException(
          Kind.REFUSED, "Cannot move " + uriOf(source) + " into itself: " + uriOf(destination));
    }
    checkExpected(source, expectedFingerprint, deadline);
    Rename option =
        replaces && isReplaceable(destination, replacedFingerprint, deadline)
            ? Rename.OVERWRITE
            : Rename.NONE;
    try {
      tree.change(
          "rename",
          source,
          deadline,
          nameNode -> {
            nameNode.rename2(tree.absolute(source), tree.absolute(destination), option);
            return true;
          });
    } catch (UfsException e) {
      throw explainRename(e, source, destination, option, deadline);
    }
    return afterChange(destination, deadline);
  }

  /** Returns false if the destination is absent. */
  private boolean isReplaceable(String destination, String fingerprint, StoreDeadline deadline) {
    Optional<UfsStatus> old = status(destination, deadline).orThrow();
    if (old.isPresent()
        && fingerprint != null
        && !isSameContent(fingerprint, old.get().fingerprint())) {
      throw UfsException.notReplaced(uriOf(destination));
    }
    return old.isPresent();
  }

  private boolean isInTheWay(
      String source, String destination, Rename option, StoreDeadline deadline) {
    HdfsFileStatus from = tree.look(source, deadline);
    HdfsFileStatus to = tree.look(destination, deadline);
    return from != null
        && to != null
        && (option == Rename.NONE
            || from.isDirectory() != to.isDirectory()
            || to.getChildrenNum() > 0);
  }

  private UfsException explainRename(
      UfsException failure,
      String source,
      String destination,
      Rename option,
      StoreDeadline deadline) {
    boolean notFound = failure.kind() == Kind.ABSENT || failure.kind() == Kind.NOT_A_DIRECTORY;
    try {
      if (notFound) {
        return tree.look(source, deadline) == null
            ? tree.explainAbsent(source, deadline)
            : tree.explainAbsent(destination, deadline);
      }
      // The name node has no exception class for a destination of another type, or with entries.
      if (HdfsErrors.isUnnamed(failure) && isInTheWay(source, destination, option, deadline)) {
        return new UfsException(
            Kind.EXISTS, uriOf(destination) + " already exists; a rename does not overwrite");
      }
      return failure;
    } catch (UfsException e) {
      return tree.explain(e, source, deadline);
    }
  }

  @Override
  public UfsStatus setAttributes(String path, UfsAttributes attributes, StoreDeadline deadline) {
    tree.check(path);
    writer.check(path, attributes);
    HdfsFileStatus now = lookForChange(path, deadline);
    if (now.isSymlink()) {
      throw new UfsException(
          Kind.UNSUPPORTED, "Cannot set attributes of " + uriOf(path) + ": it is a link");
    }
    writer.checkOwner(path, now, attributes);
    try {
      writer.set(path, now, attributes, deadline);
    } catch (UfsException e) {
      throw tree.explain(e, path, deadline);
    }
    return afterChange(path, deadline);
  }

  private HdfsFileStatus lookForChange(String path, StoreDeadline deadline) {
    HdfsFileStatus now;
    try {
      now = path.isEmpty() ? tree.root(deadline) : tree.look(path, deadline);
    } catch (UfsException e) {
      throw absentNotBelowFile(tree.explain(e, path, deadline)).beforeChange();
    }
    if (now == null) {
      throw absentNotBelowFile(tree.explainAbsent(path, deadline)).beforeChange();
    }
    return now;
  }

  private void checkChange(String path, String action) {
    tree.check(path);
    if (path.isEmpty()) {
      throw new UfsException(
          Kind.REFUSED, "Cannot " + action + " the root of a store: " + uriOf(path));
    }
  }

  @Override
  public PermissionRules permissionRules() {
    return PermissionRules.HDFS;
  }

  @Override
  public Optional<String> fileIdOf(String fingerprint) {
    return Optional.of(StatusReader.fileId(fingerprint));
  }

  @Override
  public boolean isSameContent(String known, String now) {
    return StatusReader.isSameContent(known, now);
  }

  private void checkExpected(String path, String expectedFingerprint, StoreDeadline deadline) {
    if (expectedFingerprint != null
        && !isSameContent(
            expectedFingerprint, StatusReader.fingerprint(lookForChange(path, deadline)))) {
      throw new UfsException(
          Kind.PRECONDITION,
          uriOf(path) + " has changed in the store; load its metadata and try again");
    }
  }

  /**
   * Reads the result of a change. If that fails, the outcome is UNKNOWN and the caller must check.
   */
  private UfsStatus afterChange(String path, StoreDeadline deadline) {
    try {
      HdfsFileStatus now = path.isEmpty() ? tree.root(deadline) : tree.look(path, deadline);
      Optional<UfsStatus> status = acls.status(path, now, deadline);
      if (status.isPresent()) {
        return status.get();
      }
    } catch (UfsException e) {
      throw new UfsException(
          Kind.UNKNOWN, "The entry was changed, but then could not be read: " + e.getMessage(), e);
    }
    throw new UfsException(
        Kind.UNKNOWN, "The entry was changed, but no longer exists: " + uriOf(path));
  }

  @Override
  public void close() {
    connection.close();
  }
}
