package io.cadastre.ufs.spi;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The metadata of one mounted root of a store. It never accesses file contents. An {@link
 * UnderFileSystemFactory} opens it for one {@link UfsLocation}, the root, and it is closed on
 * unmount.
 *
 * <p><b>Paths</b> are relative to the root. The empty string is the root itself. Any other path has
 * the form {@code a/b}, with valid components and no slash at either end ({@link UfsPath#check}). A
 * store must reject any other text with an {@link IllegalArgumentException}. It must never access
 * anything outside its root, even through a symbolic link.
 *
 * <p><b>Threads.</b> All methods are thread-safe, and block. They are called from bounded pools,
 * never from an event loop or under a lock that readers need.
 *
 * <p><b>Deadlines.</b> Every call has one. A store must check it before each request that it sends,
 * and should pass it to its transport. A store that can still hang in a system call, such as a hard
 * NFS mount, is wrapped in {@code DeadlineUnderFileSystem}, which releases the caller. If the
 * deadline passes, the result is unknown.
 *
 * <p><b>Present, absent or unknown.</b> A path is absent only if the store is reachable, has its
 * root in place, and reports that the path does not exist. An I/O error, a timeout, an ancestor
 * that may not be searched, or a vanished root gives {@link StoreLookup.Unknown}, or a {@link
 * UfsException} from a method that returns no lookup.
 *
 * <p><b>Errors.</b> Every method except {@link #status} reports failure with a {@link
 * UfsException}, whose kind says whether anything may have changed. After a mutation has failed
 * with {@link UfsException.Kind#UNKNOWN}, the caller must look up the outcome, which a master does
 * when it settles the intent. Any other kind guarantees that the call has not changed the store.
 *
 * <p><b>Crashes.</b> A mutation that has returned is visible to every later call of every process
 * that uses the store. It is as durable as the store's other changes; Cadastre does not fsync on
 * the store's behalf. If a process dies during a mutation, the change is done, not done, or partly
 * done as its method describes. No store keeps its own state to finish it later.
 *
 * <p><b>Conditions.</b> {@code expectedFingerprint} makes a mutation conditional on what the caller
 * last saw; null disables the check. A store with conditional requests makes the check and the
 * change atomic. Any other store compares just before the change, and another program may act in
 * between. In both cases, a mismatch is {@link UfsException.Kind#PRECONDITION}. Only the content is
 * compared, as defined by {@link #isSameContent}: a changed mode, or the removal of another hard
 * link, does not stop a delete or a rename.
 */
public interface UnderFileSystem extends AutoCloseable {

  /** Returns the scheme under which the store was opened, for example {@code file}. */
  String type();

  /** Returns a path's full URI, for messages and for clients that read file contents. No I/O. */
  String uriOf(String path);

  /**
   * Returns the identity of the current root, as opaque text of at most 512 characters. According
   * to {@link #isSameRoot}, it must stay the same for one directory, bucket or file system, on
   * every host and across restarts. It must differ once the root is replaced, for example by an
   * unmounted NFS or a new disk. The call must be cheap enough to precede every listing.
   *
   * @throws UfsException UNKNOWN if the root is unreachable or is not a directory
   */
  String rootIdentity(StoreDeadline deadline);

  /**
   * Returns whether two results of {@link #rootIdentity} identify the same root. They need not be
   * equal, because a disk may return under another name. No I/O.
   *
   * @param mounted the identity that was journaled with the mount, possibly by an earlier release
   * @param now the current identity
   */
  default boolean isSameRoot(String mounted, String now) {
    return mounted.equals(now);
  }

  /**
   * Returns the root's true identity, if an earlier release has journaled one that mistakes this
   * store for another service. The leader then replaces it, and compares all entries of the mount
   * again. {@link #isSameRoot} must accept both identities. No I/O.
   *
   * @param mounted the identity that was journaled with the mount
   */
  default Optional<String> correctedIdentity(String mounted) {
    return Optional.empty();
  }

  /**
   * Returns the root's location under a name that is the same for every URI, host and mount that
   * reaches the same data. May contact the store's machine.
   *
   * @throws UfsException UNKNOWN if the location cannot be determined now
   */
  default StorePlace place(StoreDeadline deadline) {
    return StorePlace.of(UfsLocation.parse(uriOf("")));
  }

  /**
   * Validates this root before it is mounted or made writable. It reports the user's mistakes, as
   * opposed to failures of the store, and changes nothing.
   *
   * @throws UfsException ABSENT (there is no such root), NOT_A_DIRECTORY, REFUSED, UNKNOWN
   */
  default void checkMount(boolean writable, StoreDeadline deadline) {}

  /**
   * Returns what will not work on a mount of this root, each with its remedy, for the user who
   * mounts it or makes it writable. It changes nothing.
   *
   * @throws UfsException if the store cannot be read
   */
  default List<String> mountWarnings(boolean writable, StoreDeadline deadline) {
    return List.of();
  }

  /** Tells a user what it takes for new directories to belong to their creators. No I/O. */
  default String ownerRemedy() {
    return "Let the masters change owners in the store";
  }

  /**
   * Looks up a path. A failure of the store gives an unknown result, never an exception. A symbolic
   * link is returned as a link, and not followed. The root is never absent.
   *
   * <p>A path below a file is absent. A path through a symbolic link is unknown, with the cause
   * UNSUPPORTED. An entry that cannot be mirrored, such as a device or a socket, is also unknown,
   * with the reason that a listing would give.
   */
  StoreLookup status(String path, StoreDeadline deadline);

  /**
   * Like {@link #status}, for a caller who knows that no directory is at the path. A store may then
   * use a cheaper request, which overlooks a directory.
   */
  default StoreLookup fileStatus(String path, StoreDeadline deadline) {
    return status(path, deadline);
  }

  /**
   * Whether {@link #fileStatus} is cheaper than {@link #status}, and never finds a file that was
   * deleted. No I/O.
   */
  default boolean hasCheapFileStatus() {
    return false;
  }

  /**
   * Returns whether the store knows that a writer has this file open. A store that cannot tell
   * returns false, as it does for a path that is not a file.
   *
   * @throws UfsException if the store cannot be read
   */
  default boolean isOpenForWriting(String path, StoreDeadline deadline) {
    return false;
  }

  /**
   * Looks up several paths as {@link #status} does, and returns the entries that exist.
   *
   * @param paths distinct, and without the root
   * @throws UfsException if the result for any path is unknown
   */
  default Map<String, UfsStatus> statuses(List<String> paths, StoreDeadline deadline) {
    Map<String, UfsStatus> found = new HashMap<>();
    paths.forEach(
        path -> status(path, deadline).orThrow().ifPresent(entry -> found.put(path, entry)));
    return found;
  }

  /**
   * Opens a listing of a directory's children. It may be lazy, so any failure may come from this
   * method or from {@link UfsListing#next}.
   *
   * <p>A listing ends with REPLACED if its directory is deleted, renamed or replaced meanwhile.
   *
   * @param startAfter only greater names are listed; null to list all
   * @throws UfsException ABSENT (never for the root), NOT_A_DIRECTORY, DENIED, UNSUPPORTED (a path
   *     through a symbolic link), UNKNOWN
   */
  UfsListing list(String path, String startAfter, StoreDeadline deadline);

  /**
   * Opens a listing of a range of a directory's children. Adjacent ranges together show the entries
   * of one whole listing, and each unreadable entry once. If the directory is missing, a range with
   * both ends may be empty instead of failing.
   *
   * @param endAt greater names are not listed; null to list all
   * @throws UfsException UNSUPPORTED for an end unless {@link #supportsListingRanges()} is true;
   *     otherwise as for a listing without an end
   */
  default UfsListing list(String path, String startAfter, String endAt, StoreDeadline deadline) {
    if (endAt != null) {
      throw new UfsException(
          UfsException.Kind.UNSUPPORTED, "The store cannot list a range of " + uriOf(path));
    }
    return list(path, startAfter, deadline);
  }

  /**
   * Opens a listing of a range of the keys below a directory. Keys have the form that {@link
   * UfsFlatListing} defines, and compare as unsigned UTF-8 bytes. Several threads may list ranges
   * of one directory concurrently. Like {@link #list}, it may be lazy. A missing directory and an
   * empty range both give an empty listing; use {@link #status} to distinguish them.
   *
   * @param startAfter the exclusive start of the range; null for the first key
   * @param endAt the inclusive end of the range; null for the last key
   * @throws UfsException UNSUPPORTED unless {@link #supportsFlatListing()} is true, DENIED, UNKNOWN
   */
  default UfsFlatListing listFlat(
      String path, String startAfter, String endAt, StoreDeadline deadline) {
    throw noFlatListing(path);
  }

  /**
   * Returns keys that divide a directory's subtree into roughly equal ranges for {@link #listFlat}.
   * The first range ends at the first key, and the last begins after the last key. The result is an
   * estimate from at most 2 requests for each range, plus 8. Ranges may differ widely in size, and
   * may be empty.
   *
   * @param ranges the desired number of ranges; at least 1
   * @return at most {@code ranges - 1} keys in strictly ascending order; empty if splitting is not
   *     worthwhile
   * @throws UfsException as {@link #listFlat}
   */
  default List<String> splitPoints(String path, int ranges, StoreDeadline deadline) {
    throw noFlatListing(path);
  }

  private UfsException noFlatListing(String path) {
    return new UfsException(
        UfsException.Kind.UNSUPPORTED,
        "A store of type '" + type() + "' has no flat listing: " + uriOf(path));
  }

  /**
   * Creates one directory. Its parent must exist, and the path must not. Attributes that are not
   * given get the store's defaults. If the process dies before the attributes are set, the
   * directory exists with the defaults, or closed to other users.
   *
   * @return the new directory's status
   * @throws UfsException EXISTS, ABSENT (no parent), NOT_A_DIRECTORY (the parent is not a
   *     directory), DENIED, REFUSED, UNSUPPORTED, UNKNOWN
   */
  UfsStatus createDirectory(String path, UfsAttributes attributes, StoreDeadline deadline);

  /**
   * Creates all of these directories without attributes, or none unless the failure is UNKNOWN. If
   * the process dies, some may exist, but none without the first.
   *
   * @param paths at least one. The parent of each exists, or precedes it in the list
   * @throws UfsException as {@link #createDirectory}; UNSUPPORTED unless {@link #supportsBatches()}
   */
  default void createDirectories(List<String> paths, StoreDeadline deadline) {
    throw noBatches();
  }

  /**
   * Whether any key below this path creates the directory, so that only an empty directory needs a
   * marker object. If so, a delete or rename writes a marker only for a parent in which it sees no
   * other key. A caller that removes several entries of one directory concurrently must then keep
   * that directory with {@link #keepDirectory}. No I/O.
   */
  default boolean impliesDirectory(String path) {
    return false;
  }

  /**
   * Writes the marker of a directory, without a lookup of that path or its parent.
   *
   * @throws UfsException EXISTS if it has a marker; DENIED, REFUSED, UNKNOWN; UNSUPPORTED unless
   *     {@link #impliesDirectory}
   */
  default void createMarker(String path, StoreDeadline deadline) {
    throw noMarkers();
  }

  /**
   * As {@link #createMarker}, for a directory that exists. Any writer's marker is enough. The
   * marker is no visible change, so a failure is never UNKNOWN.
   */
  default void keepDirectory(String path, StoreDeadline deadline) {
    throw noMarkers();
  }

  /**
   * As {@link #createMarker}, for a marker that {@link #deleteMarkers} leaves alone, and that a
   * rename moves.
   */
  default void createLastingMarker(String path, StoreDeadline deadline) {
    createMarker(path, deadline);
  }

  /**
   * Deletes the markers that Cadastre has written for these directories, each of which has another
   * key. Markers of other programs stay, and so does any marker in doubt.
   *
   * @throws UfsException DENIED, REFUSED, UNKNOWN; UNSUPPORTED unless {@link #impliesDirectory}
   */
  default void deleteMarkers(List<String> paths, StoreDeadline deadline) {
    throw noMarkers();
  }

  private UfsException noMarkers() {
    return new UfsException(
        UfsException.Kind.UNSUPPORTED,
        "A store of type '" + type() + "' has no directory markers: " + uriOf(""));
  }

  /**
   * Deletes files, and ignores those that are absent. If one has another fingerprint, none is
   * deleted. The call is not atomic: any failure after the first deletion is UNKNOWN.
   *
   * @param fingerprints the expected one for each path
   * @throws UfsException as {@link #delete}; UNSUPPORTED unless {@link #supportsBatches()}
   */
  default void deleteFiles(Map<String, String> fingerprints, StoreDeadline deadline) {
    throw noBatches();
  }

  private UfsException noBatches() {
    return new UfsException(
        UfsException.Kind.UNSUPPORTED,
        "A store of type '" + type() + "' has no batches: " + uriOf(""));
  }

  /** Creates one empty file; otherwise as {@link #createDirectory}. */
  UfsStatus createFile(String path, UfsAttributes attributes, StoreDeadline deadline);

  /**
   * Deletes a file, a symbolic link (never its target) or an empty directory. The root is refused.
   *
   * @throws UfsException ABSENT, NOT_EMPTY, PRECONDITION, DENIED, REFUSED, UNKNOWN
   */
  void delete(String path, String expectedFingerprint, StoreDeadline deadline);

  /**
   * Deletes a path and its subtree, children before their directory, including entries that cannot
   * be mirrored. Symbolic links are removed and not followed. The root is refused. The call is not
   * atomic: any failure after the first deletion is UNKNOWN, and the call can be repeated.
   *
   * @throws UfsException ABSENT, DENIED, REFUSED, UNKNOWN
   */
  void deleteRecursive(String path, StoreDeadline deadline);

  /**
   * Moves a file, or a directory with its subtree. The destination must not exist, and its parent
   * must. The call is REFUSED if either path is the root, or if it would move a directory into
   * itself. In a store without an atomic rename, a process that dies may leave both names, or a
   * part of the subtree under each.
   *
   * @return the destination's new status
   * @throws UfsException ABSENT (no source, or no parent of the destination), EXISTS,
   *     NOT_A_DIRECTORY, PRECONDITION, DENIED, REFUSED, UNSUPPORTED, UNKNOWN
   */
  UfsStatus rename(
      String source, String destination, String expectedFingerprint, StoreDeadline deadline);

  /**
   * Renames a file over a file, or a directory over an empty directory. If the destination is
   * absent, this is a {@link #rename}. The old destination is removed only when the new one is in
   * place.
   *
   * <p>A store that can replace an entry in one step overrides this method. The default moves the
   * destination to a hidden name first, where it stays if the process dies.
   *
   * @param replacedFingerprint the expected fingerprint of the destination; null for any
   * @return the destination's new status
   * @throws UfsException as {@link #rename}; EXISTS if the destination has another fingerprint or
   *     type, or is a directory with entries
   */
  default UfsStatus replace(
      String source,
      String destination,
      String expectedFingerprint,
      String replacedFingerprint,
      StoreDeadline deadline) {
    return new ReplaceByRenames(this, deadline)
        .replace(source, destination, expectedFingerprint, replacedFingerprint);
  }

  /**
   * Whether an interrupted rename has left one file under both names, so that deleting the source
   * completes the rename. The default compares the fingerprints.
   *
   * @throws UfsException if the store cannot be read
   */
  default boolean isHalfRenamed(String source, String destination, StoreDeadline deadline) {
    Optional<String> original =
        status(source, deadline)
            .orThrow()
            .filter(entry -> !entry.isDirectory())
            .map(UfsStatus::fingerprint)
            .filter(fingerprint -> !fingerprint.isEmpty());
    return original.isPresent()
        && original.equals(status(destination, deadline).orThrow().map(UfsStatus::fingerprint));
  }

  /**
   * Runs one step of a recursive delete, or of a rename if {@link #supportsRenameInSteps()} holds.
   * A step can be repeated from its position, whatever became of it. The default deletes everything
   * in one step, which suits a store that does so with one request.
   *
   * <p>A failed step of a rename may have done a part of its work, whatever the kind of the error.
   * UNKNOWN means that one of its requests may still take effect.
   *
   * @throws UfsException which is {@linkplain UfsException#retryable retryable} unless repeating
   *     the step cannot help
   */
  default UfsStep.Result step(UfsStep step, StoreDeadline deadline) {
    if (step.action() != UfsStep.Action.DELETE) {
      throw new UfsException(
          UfsException.Kind.UNSUPPORTED,
          "A store of type '" + type() + "' does not rename in steps: " + uriOf(step.path()));
    }
    deleteRecursive(step.path(), deadline);
    return new UfsStep.Result(true, "", 0, 0, 0);
  }

  /**
   * Sets the given attributes, and keeps the others. The call is not atomic: a failure after the
   * first attribute is UNKNOWN. A symbolic link is neither followed nor changed, and gives
   * UNSUPPORTED.
   *
   * @return the entry's new status
   * @throws UfsException ABSENT, DENIED, REFUSED (for example, an owner that the store does not
   *     know), UNSUPPORTED, UNKNOWN
   */
  UfsStatus setAttributes(String path, UfsAttributes attributes, StoreDeadline deadline);

  /**
   * Returns whether two fingerprints belong to the same entry with the same content. Its owner,
   * mode and number of hard links may differ. No I/O.
   *
   * @param known the earlier fingerprint
   * @param now the later fingerprint
   */
  default boolean isSameContent(String known, String now) {
    return known.equals(now);
  }

  /**
   * Returns the part of a file's fingerprint that stays equal while the file is written or renamed,
   * such as its inode number. Empty if there is none. No I/O.
   */
  default Optional<String> fileIdOf(String fingerprint) {
    return Optional.empty();
  }

  /**
   * Returns a view of this store that sends its mutations as this user, so that the store's own
   * permission checks and audit log apply. Reads keep the mount's identity. If the store denies a
   * mutation to the user, the failure is {@link UfsException#deniedToUser}. The view shares this
   * store's resources, and needs no closing. No I/O.
   *
   * @return this store, unless {@link #supportsImpersonation()} is true
   */
  default UnderFileSystem impersonating(String user) {
    return this;
  }

  /** Whether this mount must be changed through {@link #impersonating}. No I/O. */
  default boolean supportsImpersonation() {
    return false;
  }

  /** Whether the store holds owner, group and mode, and can set them. */
  default boolean supportsOwnership() {
    return true;
  }

  /**
   * Whether the store restricts single entries by permissions that its statuses do not show. No
   * I/O.
   */
  default boolean hasUnmirroredPermissions() {
    return false;
  }

  /** The permission rules that are specific to this kind of store. No I/O. */
  default PermissionRules permissionRules() {
    return PermissionRules.COMMON;
  }

  /** Whether modification times can be set. */
  default boolean supportsModificationTimes() {
    return true;
  }

  /** Whether directories exist by themselves, and are not merely prefixes of names. */
  default boolean supportsDirectories() {
    return true;
  }

  /** Whether the store itself lists in byte order, so that {@code startAfter} saves work. */
  default boolean supportsOrderedListing() {
    return false;
  }

  /**
   * Whether a directory can be listed in concurrent ranges. The directory must have no identity
   * that could change between them. No I/O.
   */
  default boolean supportsListingRanges() {
    return false;
  }

  /** Whether a rename copies its source, and {@link #step} can do that in parts. */
  default boolean supportsRenameInSteps() {
    return false;
  }

  /**
   * Whether the rename of a file of this size could outlast the deadline, in a store that {@link
   * #supportsRenameInSteps()}. Sends no request. By default, that is a file above 1 GiB.
   */
  default boolean needsStepsToRename(long fileBytes, StoreDeadline deadline) {
    return fileBytes > 1L << 30;
  }

  /** Whether a rename in steps honors {@link UfsStep#replaced()}. */
  default boolean supportsReplaceInSteps() {
    return false;
  }

  /**
   * Whether {@link #createDirectories} and {@link #deleteFiles} work, and {@link #statuses} is
   * cheaper than single lookups. Such a store must support flat listings, and must have no owners.
   */
  default boolean supportsBatches() {
    return false;
  }

  /** Whether {@link #listFlat} and {@link #splitPoints} work, and are cheaper than descending. */
  default boolean supportsFlatListing() {
    return false;
  }

  /** The keys that one request of a flat listing returns. Syncs plan their ranges by it. No I/O. */
  default int flatPageKeys() {
    return 1_000;
  }

  /** The concurrent requests beyond which further ones wait for a connection. No I/O. */
  default int maxConnections() {
    return Integer.MAX_VALUE;
  }

  /** Whether a range of one page takes about one request, wherever it begins. No I/O. */
  default boolean hasCheapRanges() {
    return true;
  }

  /**
   * Whether requests use this host's CPU and hardly wait, as on a cached local disk. More
   * concurrent requests than processors then gain nothing. No I/O; false at least until the first
   * {@link #rootIdentity}.
   */
  default boolean isOnThisHost() {
    return false;
  }

  /**
   * Returns the network requests since the store was opened, including failed ones. No I/O. A store
   * that overrides this also reports each request to {@link UfsSettings#sent}.
   */
  default StoreRequests requests() {
    return StoreRequests.NONE;
  }

  /** Returns the prices of {@link #requests}. No I/O. */
  default StorePrices prices() {
    return StorePrices.NONE;
  }

  /** Frees threads and connections. Idempotent. Running calls may fail with UNAVAILABLE. */
  @Override
  void close();
}
