package io.cadastre.ufs.spi;

import java.util.List;
import java.util.Optional;

/**
 * One mounted root of an under store: its metadata, never its bytes. Opened by an {@link
 * UnderFileSystemFactory} for one {@link UfsLocation}, the root; closed when the mount goes.
 *
 * <p><b>Paths</b> are relative to the root: the empty text is the root itself, anything else is
 * `a/b`, without a slash at either end, in valid components ({@link UfsPath#check}). A store must
 * refuse any other text with an {@link IllegalArgumentException}, and must never reach outside its
 * root, not through a symbolic link either.
 *
 * <p><b>Threads.</b> All methods are thread-safe and block. They are called from bounded pools, and
 * never from an event loop or under a lock that readers need.
 *
 * <p><b>Deadlines.</b> Every call carries one. A store must look at it before each request that it
 * sends and should hand it to its transport; one that may hang in a system call regardless (a hard
 * NFS mount) is wrapped in `DeadlineUnderFileSystem`, which cuts the caller loose. A deadline that
 * passes makes the answer unknown.
 *
 * <p><b>Three answers.</b> "Absent" is said only when the store itself, reachable and with its root
 * in place, says that the path does not exist. An I/O error, a time-out, a directory on the way
 * that may not be searched, a root that has vanished: {@link StoreLookup.Unknown}, or a {@link
 * UfsException} where there is no lookup to return.
 *
 * <p><b>Errors.</b> Every method but {@link #status} reports failure by {@link UfsException}, whose
 * kind says whether anything may have changed. After a mutation that failed with {@link
 * UfsException.Kind#UNKNOWN} the caller must ask the store what is there (the intent of the write
 * does that); any other kind promises that the store is as it was before the call.
 *
 * <p><b>Crashes.</b> A mutation that returned is visible to every later call of every process that
 * uses the store, and is as durable as the store makes its own; Cadastre does not fsync on the
 * store's behalf. A process that dies inside a mutation leaves it done, not done, or half done as
 * its method says; no store keeps state of its own to finish it later.
 *
 * <p><b>Conditions.</b> `expectedFingerprint` makes a mutation conditional on what the caller last
 * saw. Where {@link #supportsConditionalMutations()} holds, check and change are one step in the
 * store; elsewhere the store compares right before the change, and another program may slip in
 * between. Either way a mismatch is {@link UfsException.Kind#PRECONDITION}. Null means: do not
 * check. What counts is the content, as {@link #isSameContent} says: who removes or renames a file
 * does not care who else has changed its mode or removed another link to it.
 */
public interface UnderFileSystem extends AutoCloseable {

  /** The scheme under which the store was opened, for example `file`. */
  String type();

  /** The full URI of a path, for messages and for clients that read bytes themselves. No I/O. */
  String uriOf(String path);

  /**
   * Names the very root that is there now: the same, as {@link #isSameRoot} says, for as long as it
   * is the same directory, bucket or file system, on every host that mounts it, and across
   * restarts; different when another one has taken its place (an unmounted NFS, a replaced disk).
   * Opaque text, at most 512 characters. Must be cheap enough to ask before every listing.
   *
   * @throws UfsException UNKNOWN if the root cannot be reached or is not a directory
   */
  String rootIdentity(StoreDeadline deadline);

  /**
   * Whether two answers of {@link #rootIdentity} name one root. They need not be equal: a disk may
   * come back under another name. No I/O.
   *
   * @param mounted as journaled when the mount was made, perhaps by an earlier release
   * @param now as it is now
   */
  default boolean isSameRoot(String mounted, String now) {
    return mounted.equals(now);
  }

  /**
   * Where the root is, by a name that is the same for all who reach these bytes, whatever URI, host
   * or mount they use. May ask the store's machine.
   *
   * @throws UfsException UNKNOWN if that cannot be told now
   */
  default StorePlace place(StoreDeadline deadline) {
    return StorePlace.of(UfsLocation.parse(uriOf("")));
  }

  /**
   * Asked before a mount of this root is made, or is made writable: what is a mistake of who wants
   * it, and not trouble of the store. Changes nothing.
   *
   * @throws UfsException ABSENT (there is no such root), NOT_A_DIRECTORY, REFUSED; UNKNOWN
   */
  default void checkMount(boolean writable, StoreDeadline deadline) {}

  /**
   * What is at a path now. Never throws for a failing store. A symbolic link is answered as such,
   * and not followed. With the root, absent is never an answer.
   *
   * <p>A path below a file is absent. A path through a symbolic link is unknown, with cause
   * UNSUPPORTED; an entry that the store has but that cannot be mirrored (a device, a socket) is
   * unknown too, with the reason that a listing would give.
   */
  StoreLookup status(String path, StoreDeadline deadline);

  /**
   * Opens a listing of the direct children of a directory whose names are greater than `startAfter`
   * (null: all of them). May be lazy: any failure may come from here or from {@link
   * UfsListing#next}.
   *
   * <p>A listing ends with REPLACED if its directory is deleted, renamed or replaced meanwhile.
   *
   * @throws UfsException ABSENT (never for the root), NOT_A_DIRECTORY, DENIED, UNSUPPORTED (a path
   *     through a symbolic link), UNKNOWN
   */
  UfsListing list(String path, String startAfter, StoreDeadline deadline);

  /**
   * Opens a listing of everything below a directory whose keys are greater than `startAfter` (null:
   * from the first) and not greater than `endAt` (null: to the last), both in unsigned UTF-8 bytes
   * of keys as {@link UfsFlatListing} has them. Ranges of one directory may be listed by several
   * threads at once. May be lazy, as {@link #list}. Of a directory that does not exist, and of a
   * range in which nothing is, the listing is empty: a caller that must know the difference asks
   * {@link #status}.
   *
   * @throws UfsException UNSUPPORTED if {@link #supportsFlatListing()} does not hold, DENIED,
   *     UNKNOWN
   */
  default UfsFlatListing listFlat(
      String path, String startAfter, String endAt, StoreDeadline deadline) {
    throw noFlatListing(path);
  }

  /**
   * Keys that cut what is below a directory in roughly equal parts, to be listed by {@link
   * #listFlat}: the first part ends at the first key, the last begins after the last one. A guess
   * from few requests, at most 2 per range and 8 more; parts may differ much, and may be empty.
   *
   * @param ranges how many parts are wanted; at least 1
   * @return at most `ranges - 1` keys in strictly ascending order; empty if it is not worth cutting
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
   * Creates one directory. Its parent must exist. Exclusive: anything at the path makes it fail.
   * Attributes that are not given are the store's defaults. If it dies between creating and setting
   * attributes the directory is there with default ones.
   *
   * @return what is there now
   * @throws UfsException EXISTS, ABSENT (no parent), NOT_A_DIRECTORY (the parent is none), DENIED,
   *     REFUSED, UNSUPPORTED, UNKNOWN
   */
  UfsStatus createDirectory(String path, UfsAttributes attributes, StoreDeadline deadline);

  /** Creates one empty file; otherwise as {@link #createDirectory}. */
  UfsStatus createFile(String path, UfsAttributes attributes, StoreDeadline deadline);

  /**
   * Deletes a file, a symbolic link (never its target) or an empty directory. The root is refused.
   *
   * @throws UfsException ABSENT, NOT_EMPTY, PRECONDITION, DENIED, REFUSED, UNKNOWN
   */
  void delete(String path, String expectedFingerprint, StoreDeadline deadline);

  /**
   * Deletes a path and all that is below it, what cannot be mirrored included, children before
   * their directory. Symbolic links are removed and not followed. The root is refused. Not atomic:
   * any failure after the first deletion is UNKNOWN, and the call can be repeated.
   *
   * @throws UfsException ABSENT, DENIED, REFUSED, UNKNOWN
   */
  void deleteRecursive(String path, StoreDeadline deadline);

  /**
   * Moves a file or a directory with all that is below it. Never replaces: anything at the
   * destination makes it fail. The destination's parent must exist. Moving a directory below itself
   * is REFUSED, and so is either path being the root. Where {@link #supportsAtomicRename()} does
   * not hold, a process that dies may leave both names, or a part of the subtree at each.
   *
   * @return what is at the destination now
   * @throws UfsException ABSENT (no source, or no parent of the destination), EXISTS,
   *     NOT_A_DIRECTORY, PRECONDITION, DENIED, REFUSED, UNSUPPORTED, UNKNOWN
   */
  UfsStatus rename(
      String source, String destination, String expectedFingerprint, StoreDeadline deadline);

  /**
   * Renames a file over a file, or a directory over an empty directory. If nothing is at the
   * destination, this is a {@link #rename}. The old destination goes only when the new one is in
   * place.
   *
   * <p>A store that can replace an entry in one step overrides this method. The default moves the
   * destination to a hidden name first, where it stays if the process dies.
   *
   * @param replacedFingerprint the expected fingerprint of the destination; null for any
   * @return what is at the destination now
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
   * Sets the attributes that are given and leaves the others. Not atomic across attributes: a
   * failure after the first is UNKNOWN. Symbolic links are not followed and not changed:
   * UNSUPPORTED.
   *
   * @return what is there now
   * @throws UfsException ABSENT, DENIED, REFUSED (for example an owner the store does not know),
   *     UNSUPPORTED, UNKNOWN
   */
  UfsStatus setAttributes(String path, UfsAttributes attributes, StoreDeadline deadline);

  /**
   * Whether two fingerprints are of one entry with one content: what differs may be its owner, its
   * mode, or the number of its names. No I/O.
   *
   * @param known as seen earlier
   * @param now as seen later
   */
  default boolean isSameContent(String known, String now) {
    return known.equals(now);
  }

  /** Whether owner, group and mode are the store's own and can be set. */
  default boolean supportsOwnership() {
    return true;
  }

  /** Whether modification times can be set. */
  default boolean supportsModificationTimes() {
    return true;
  }

  /** Whether directories exist by themselves, and are not merely prefixes of names. */
  default boolean supportsDirectories() {
    return true;
  }

  /** Whether the store has symbolic links. */
  default boolean supportsSymbolicLinks() {
    return false;
  }

  /** Whether the store itself lists in byte order, so that `startAfter` spares it work. */
  default boolean supportsOrderedListing() {
    return false;
  }

  /** Whether a rename happens in one step, for a crash and for other programs. */
  default boolean supportsAtomicRename() {
    return true;
  }

  /** Whether a rename copies its source, and {@link #step} can do that in parts. */
  default boolean supportsRenameInSteps() {
    return false;
  }

  /** Whether a rename in steps honors {@link UfsStep#replaced()}. */
  default boolean supportsReplaceInSteps() {
    return false;
  }

  /** Whether `expectedFingerprint` is checked in the same step as the change. */
  default boolean supportsConditionalMutations() {
    return false;
  }

  /** Whether {@link #listFlat} and {@link #splitPoints} work, and are cheaper than descending. */
  default boolean supportsFlatListing() {
    return false;
  }

  /**
   * Whether requests hardly wait: they cost processor time of this host and little else, as those
   * to a cached local disk do. More of them at once than there are processors gain nothing. No I/O;
   * false before the first {@link #rootIdentity} at least.
   */
  default boolean isOnThisHost() {
    return false;
  }

  /** Requests that went over the wire since the store was opened, failed ones included. No I/O. */
  default StoreRequests requests() {
    return StoreRequests.NONE;
  }

  /** What {@link #requests} cost. No I/O. */
  default StorePrices prices() {
    return StorePrices.NONE;
  }

  /** Frees threads and connections. Idempotent. Calls under way may fail with UNAVAILABLE. */
  @Override
  void close();
}
