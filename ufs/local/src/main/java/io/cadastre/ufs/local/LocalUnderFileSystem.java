package io.cadastre.ufs.local;

import io.cadastre.ufs.spi.MountWarnings;
import io.cadastre.ufs.spi.PermissionRules;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.StoreLookup;
import io.cadastre.ufs.spi.StorePlace;
import io.cadastre.ufs.spi.UfsAttributes;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import io.cadastre.ufs.spi.UfsListing;
import io.cadastre.ufs.spi.UfsLocation;
import io.cadastre.ufs.spi.UfsPath;
import io.cadastre.ufs.spi.UfsSettings;
import io.cadastre.ufs.spi.UfsStatus;
import io.cadastre.ufs.spi.UfsStep;
import io.cadastre.ufs.spi.UnderFileSystem;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A store in a directory of this host.
 *
 * <p>Unusual entries:
 *
 * <ul>
 *   <li>Symbolic links are shown with their target and never followed, wherever they lead. A path
 *       through one is UNSUPPORTED. Only the root itself may be a link. A link whose target is not
 *       UTF-8 is unreadable.
 *   <li>FIFOs, sockets and devices are unreadable, with the reason "special file".
 *   <li>Names that are not UTF-8 are unreadable, and reported in escaped form. No path reaches
 *       them, but a recursive delete of their directory removes them.
 *   <li>The entries of a directory without the search permission are unreadable. A directory that
 *       may not be listed is an ordinary entry, and listing it is DENIED.
 *   <li>An entry that vanishes after its name was read is omitted. If the directory itself was
 *       replaced, the listing fails.
 *   <li>The extra name that an open file keeps after a rename on NFS is omitted ({@link
 *       SillyNames}).
 *   <li>An ACL that cannot be read or translated closes its entry ({@link AclReader}).
 *   <li>Other file systems that are mounted below the root are part of the store.
 * </ul>
 *
 * <p>Known limits:
 *
 * <ul>
 *   <li>Preconditions are checked just before the change, and the ancestors of a read just before
 *       the read. Another program's write in between is not noticed. For {@link #rename}, see
 *       {@link FileMover}.
 *   <li>A system call on a hung network file system does not return, so {@code
 *       DeadlineUnderFileSystem} wraps this class.
 *   <li>The first entries are available only after the whole directory was read. Until then, {@link
 *       UfsListing#next} periodically returns an empty page.
 * </ul>
 */
final class LocalUnderFileSystem implements UnderFileSystem {
  private final StoreTree tree;
  private final NameCalls calls;
  private final RootIdentity identity;
  private final StatusReader reader;
  private final EntryLooks looks;
  private final AttributeWriter writer;
  private final EntryCreator creator;
  private final FileMover mover;
  private final HostDisks disks;
  private final SortMemory sortMemory;
  private final UfsSettings settings;
  private volatile boolean closed;

  LocalUnderFileSystem(UfsLocation location, UfsSettings settings, NameCalls calls) {
    this.calls = calls;
    this.tree = new StoreTree(location);
    this.identity = new RootIdentity(tree.root(), new FileSystemClaims(Path.of("/")));
    PrincipalNames names = new PrincipalNames();
    AclReader acls = new AclReader(names, settings.flag(AclReader.IGNORE));
    this.reader = new StatusReader(names, acls);
    this.writer = new AttributeWriter(tree, acls);
    this.creator = new EntryCreator(tree, calls, acls);
    this.mover = new FileMover(tree, calls);
    this.disks = new HostDisks(settings);
    this.looks = new EntryLooks(disks::helpersEach);
    this.sortMemory =
        new SortMemory(
            settings.listingSortMemoryBytes(),
            settings.sharedSortBytes().orElseGet(AtomicLong::new));
    this.settings = settings;
  }

  @Override
  public String type() {
    return LocalUnderFileSystemFactory.SCHEME;
  }

  @Override
  public String uriOf(String path) {
    return tree.uriOf(UfsPath.check(path));
  }

  @Override
  public String rootIdentity(StoreDeadline deadline) {
    begin(deadline);
    try {
      FileAttributes root = tree.rootAttributes();
      String found = identity.of(root);
      disks.look(tree.root(), root);
      return found;
    } catch (IOException e) {
      throw StoreErrors.unknown("identify the root", uriOf(""), e);
    }
  }

  @Override
  public StorePlace place(StoreDeadline deadline) {
    begin(deadline);
    try {
      return LocalPlace.of(tree.root(), new FileSystemClaims(Path.of("/")));
    } catch (IOException e) {
      throw StoreErrors.unknown("determine the location of", uriOf(""), e);
    }
  }

  @Override
  public void checkMount(boolean writable, StoreDeadline deadline) {
    begin(deadline);
    try {
      new MountCheck(tree.root(), settings.spillDirectory()).check(writable);
      if (!settings.flag(AclReader.IGNORE)) {
        MountCheck.refuseHiddenAcls(tree.root());
      }
    } catch (IOException e) {
      throw StoreErrors.unknown("stat", uriOf(""), e);
    }
  }

  @Override
  public List<String> mountWarnings(boolean writable, StoreDeadline deadline) {
    rootIdentity(deadline);
    List<String> warnings = new ArrayList<>();
    read("")
        .acl()
        .unreadableReason()
        .ifPresent(reason ->
            warnings.add(
                "Only the owner and superusers have access to the mount, because its ACL"
                    + " cannot be read: "
                    + reason));
    // An NFS server does not know of capabilities.
    if (writable
        && !(ProcessRights.mayChown() && (ProcessRights.isRoot() || !disks.mayBeElsewhere()))) {
      warnings.add(MountWarnings.keepsDirectories(ProcessRights.user(), this));
    }
    return warnings;
  }

  @Override
  public String ownerRemedy() {
    return "The masters' hosts must know the user, and the masters need the right to change owners;"
        + " see \"New directories\" in docs/stores/local.md";
  }

  @Override
  public boolean isSameRoot(String mounted, String now) {
    return RootName.isSame(mounted, now);
  }

  @Override
  public StoreLookup status(String path, StoreDeadline deadline) {
    UfsPath.check(path);
    try {
      begin(deadline);
      return StoreLookup.present(read(path));
    } catch (UfsException e) {
      boolean absent = e.kind() == Kind.ABSENT || e.kind() == Kind.NOT_A_DIRECTORY;
      return absent ? StoreLookup.ABSENT : StoreLookup.unknown(e);
    }
  }

  private UfsStatus read(String path) {
    return ConcurrentChangeException.retrying(() -> readOnce(path));
  }

  /** Before a path is used: drops what a network file system has cached about it. */
  private void refresh(String path) {
    // The root may be a link.
    Path file = path.isEmpty() ? tree.root().resolve(".") : tree.pathOf(path);
    if (!isOnDisk(file)) {
      ServerView.refresh(file);
    }
  }

  /** False for a missing entry, whose absence may be cached. */
  private boolean isOnDisk(Path file) {
    try {
      return disks.device() != HostDisks.NO_DEVICE
          && FileAttributes.of(file).device() == disks.device();
    } catch (IOException e) {
      return false;
    }
  }

  private UfsStatus readOnce(String path) {
    refresh(path);
    if (path.isEmpty()) {
      FileAttributes attributes = tree.rootAttributes();
      try {
        // The root may be a link, so its owner and its ACL are those of its target.
        return reader.status("", attributes, tree.root().toRealPath());
      } catch (IOException e) {
        throw StoreErrors.unknown("read", uriOf(path), e);
      } catch (UnreadableException e) {
        throw new UfsException(Kind.UNKNOWN, "The root " + uriOf("") + " is not a directory", e);
      }
    }
    Path file = tree.locateToRead(path);
    FileAttributes attributes = null;
    try {
      if (SillyNames.isSurplus(UfsPath.name(path), file)) {
        throw tree.absent(path, new NoSuchFileException(path));
      }
      attributes = FileAttributes.of(file);
      return reader.status(UfsPath.name(path), attributes, file);
    } catch (NoSuchFileException e) {
      // Every create looks up an absent name, so its ancestors are not checked a second time.
      boolean parentFound = attributes == null && path.indexOf('/') >= 0;
      throw parentFound ? tree.absent(path, e) : tree.explain("read", path, e);
    } catch (UnreadableException e) {
      throw new UfsException(
          Kind.UNSUPPORTED, uriOf(path) + " is not synced: " + e.getMessage(), e);
    } catch (IOException e) {
      throw tree.explain("read", path, e);
    }
  }

  @Override
  public boolean isOnThisHost() {
    return disks.isHere();
  }

  @Override
  public UfsListing list(String path, String startAfter, StoreDeadline deadline) {
    UfsPath.check(path);
    begin(deadline);
    return ConcurrentChangeException.retrying(() -> openListing(path, startAfter));
  }

  private UfsListing openListing(String path, String startAfter) {
    refresh(path);
    Path directory = tree.locateToRead(path);
    return LocalListing.open(
        new LocalListing.Source(
            tree, path, directory, startAfter == null ? "" : startAfter, disks.device()),
        reader,
        looks,
        new EntrySorter(sortMemory, settings.spillDirectory()),
        settings.listingPageEntries());
  }

  @Override
  public UfsStatus createDirectory(String path, UfsAttributes attributes, StoreDeadline deadline) {
    checkChangeable(path, "create", deadline);
    creator.create(path, true, attributes);
    return afterChange(path);
  }

  @Override
  public UfsStatus createFile(String path, UfsAttributes attributes, StoreDeadline deadline) {
    checkChangeable(path, "create", deadline);
    creator.create(path, false, attributes);
    return afterChange(path);
  }

  @Override
  public void delete(String path, String expectedFingerprint, StoreDeadline deadline) {
    checkChangeable(path, "delete", deadline);
    try (PinnedEntry parent = pinParent(path, "delete")) {
      Path file = parent.resolve(UfsPath.name(path));
      FileAttributes attributes = FileAttributes.of(file);
      checkExpected(path, attributes, expectedFingerprint);
      if (attributes.isSpecial()) {
        throw new UfsException(
            Kind.UNSUPPORTED, uriOf(path) + " is a special file, which this call does not delete");
      }
      remove(path, file);
    } catch (IOException e) {
      throw tree.explain("delete", path, e);
    }
  }

  private void remove(String path, Path file) throws IOException {
    try {
      calls.delete(file);
    } catch (NoSuchFileException e) {
      if (calls.mayRepeat(file)) {
        // The entry existed a moment ago, so this request itself may have deleted it.
        throw StoreErrors.unknown("delete", uriOf(path), e);
      }
      throw e;
    }
  }

  @Override
  public void deleteRecursive(String path, StoreDeadline deadline) {
    deleteTree(path, new TreeDeleter(tree, calls, path, () -> true, null, deadline), deadline);
  }

  @Override
  public UfsStep.Result step(UfsStep step, StoreDeadline deadline) {
    if (step.action() != UfsStep.Action.DELETE) {
      return UnderFileSystem.super.step(step, deadline);
    }
    return deleteTree(
        step.path(),
        new TreeDeleter(tree, calls, step.path(), step.proceed(), step.deletable(), deadline),
        deadline);
  }

  private UfsStep.Result deleteTree(String path, TreeDeleter deleter, StoreDeadline deadline) {
    checkChangeable(path, "delete", deadline);
    try (PinnedEntry parent = pinParent(path, "delete")) {
      return deleter.delete(parent.resolve(UfsPath.name(path)));
    }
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
    checkChangeable(source, "rename", deadline);
    checkChangeable(destination, "rename to", deadline);
    if (UfsPath.isPrefix(source, destination) && !source.equals(destination)) {
      throw new UfsException(
          Kind.REFUSED, "Cannot move " + uriOf(source) + " into itself: " + uriOf(destination));
    }
    try (PinnedEntry sourceParent = pinParent(source, "rename");
        PinnedEntry destinationParent = pinParent(destination, "rename to")) {
      Path from = sourceParent.resolve(UfsPath.name(source));
      Path to = destinationParent.resolve(UfsPath.name(destination));
      FileAttributes attributes = checkSource(source, from, expectedFingerprint);
      if (replaces) {
        mover.replace(source, from, attributes, destination, to, replacedFingerprint);
      } else {
        mover.move(source, from, attributes, destination, to);
      }
    }
    return afterChange(destination);
  }

  private FileAttributes checkSource(String source, Path from, String expectedFingerprint) {
    FileAttributes attributes;
    try {
      attributes = FileAttributes.of(from);
    } catch (IOException e) {
      throw tree.explain("rename", source, e);
    }
    checkExpected(source, attributes, expectedFingerprint);
    if (attributes.isSpecial()) {
      throw new UfsException(
          Kind.UNSUPPORTED, "Cannot rename " + uriOf(source) + ": it is a special file");
    }
    return attributes;
  }

  @Override
  public UfsStatus setAttributes(String path, UfsAttributes attributes, StoreDeadline deadline) {
    UfsPath.check(path);
    begin(deadline);
    refresh(path);
    tree.locate(path);
    writer.set(path, attributes);
    return afterChange(path);
  }

  @Override
  public Optional<String> fileIdOf(String fingerprint) {
    return Optional.of(FileAttributes.inodeOf(fingerprint));
  }

  @Override
  public boolean isSameContent(String known, String now) {
    return FileAttributes.isSameContent(known, now);
  }

  @Override
  public PermissionRules permissionRules() {
    return PermissionRules.LINUX;
  }

  @Override
  public void close() {
    closed = true;
    looks.close();
  }

  private void begin(StoreDeadline deadline) {
    deadline.check();
    if (closed) {
      throw new UfsException(Kind.UNAVAILABLE, "The store " + tree.uriOf("") + " is closed");
    }
  }

  private void checkChangeable(String path, String action, StoreDeadline deadline) {
    UfsPath.check(path);
    begin(deadline);
    if (path.isEmpty()) {
      throw new UfsException(
          Kind.REFUSED, "Cannot " + action + " the root of a store: " + uriOf(path));
    }
    refresh(path);
    tree.locate(path);
  }

  private PinnedEntry pinParent(String path, String action) {
    try {
      return PinnedEntry.open(tree, UfsPath.parent(path));
    } catch (IOException e) {
      throw tree.explain(action, path, e);
    }
  }

  private void checkExpected(String path, FileAttributes actual, String expectedFingerprint) {
    if (expectedFingerprint != null && !isSameContent(expectedFingerprint, actual.fingerprint())) {
      throw new UfsException(
          Kind.PRECONDITION,
          uriOf(path) + " has changed in the store; load its metadata and try again");
    }
  }

  /**
   * Reads the result of a change. If that fails, the outcome is UNKNOWN and the caller must check.
   */
  private UfsStatus afterChange(String path) {
    try {
      return read(path);
    } catch (UfsException e) {
      throw new UfsException(
          Kind.UNKNOWN, "The entry was changed, but then could not be read: " + e.getMessage(), e);
    }
  }
}
