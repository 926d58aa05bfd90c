package io.cadastre.ufs.s3;

import io.cadastre.ufs.s3.S3Lookup.Found;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.StoreLookup;
import io.cadastre.ufs.spi.StorePlace;
import io.cadastre.ufs.spi.StorePrices;
import io.cadastre.ufs.spi.StoreRequests;
import io.cadastre.ufs.spi.UfsAttributes;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import io.cadastre.ufs.spi.UfsFlatListing;
import io.cadastre.ufs.spi.UfsListing;
import io.cadastre.ufs.spi.UfsPath;
import io.cadastre.ufs.spi.UfsStatus;
import io.cadastre.ufs.spi.UfsStep;
import io.cadastre.ufs.spi.UfsStep.Action;
import io.cadastre.ufs.spi.UnderFileSystem;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A prefix of an S3 bucket as a store.
 *
 * <ul>
 *   <li>A directory is there if any key lies below it. {@link #createDirectory} makes a marker, an
 *       empty object `key/`; markers of other programs are understood whatever is in them.
 *   <li>Before the last entry of a directory may go, the directory gets a marker, so that it stays.
 *   <li>If a file and a directory have one name, the directory is shown, and a listing reports the
 *       file as not mirrored. Keys with empty components, `.`, `..` or names of more than 255 bytes
 *       are reported too; no path reaches them, but a recursive delete of a directory above does.
 *   <li>A file's time is the object's last modification, in seconds, and cannot be set; a rename
 *       changes it. Directories have none: 0. Owner, group and mode are not the store's: files show
 *       0644, directories 0755. A file's fingerprint is size and etag; a directory has none.
 *   <li>A rename copies, checks the copy's size, and deletes: see {@link ObjectMover} and {@link
 *       TreeMover}.
 * </ul>
 *
 * <p>Known limits: where the endpoint keeps conditions, a new object replaces none and a delete
 * hits the etag that was expected; elsewhere both are looked at right before. Nothing guards the
 * making of a file and of a directory of one name at the same moment, nor the last look at a
 * directory before its marker is deleted.
 */
final class S3UnderFileSystem implements UnderFileSystem {
  /** Requests for split points under way at once. */
  private static final int PROBE_THREADS = 16;

  private final S3Bucket bucket;
  private final S3Lookup lookup;
  private final DisputedChange disputed;
  private final BucketIdentity identity;
  private final ObjectCopier copier;
  private final BatchDeleter batches;
  private final ObjectMover mover;
  private final TreeMover trees;
  private final RequestThreads probes;
  private final int pageEntries;

  /**
   * @param pageEntries most entries in a page that is given out
   */
  S3UnderFileSystem(S3Bucket bucket, int pageEntries) {
    this.bucket = bucket;
    this.lookup = new S3Lookup(bucket);
    this.identity = new BucketIdentity(bucket);
    this.disputed = new DisputedChange(bucket, lookup);
    this.batches = new BatchDeleter(bucket);
    this.copier = new ObjectCopier(bucket);
    this.mover = new ObjectMover(bucket, lookup, disputed, copier);
    this.trees = new TreeMover(bucket, copier, batches);
    this.probes = new RequestThreads("s3-probe " + bucket.name(), PROBE_THREADS);
    this.pageEntries = pageEntries;
  }

  @Override
  public String type() {
    return bucket.type();
  }

  @Override
  public String uriOf(String path) {
    return bucket.uriOf(UfsPath.check(path));
  }

  @Override
  public StorePlace place(StoreDeadline deadline) {
    return identity.place();
  }

  @Override
  public String rootIdentity(StoreDeadline deadline) {
    bucket.begin(deadline);
    return identity.get(deadline);
  }

  @Override
  public boolean isSameRoot(String mounted, String now) {
    return identity.isSame(mounted, now);
  }

  @Override
  public Optional<String> correctedIdentity(String mounted) {
    return identity.corrected(mounted);
  }

  @Override
  public StoreLookup status(String path, StoreDeadline deadline) {
    return status(path, () -> lookup.find(path, deadline));
  }

  @Override
  public StoreLookup fileStatus(String path, StoreDeadline deadline) {
    return status(path, () -> lookup.findFile(path, deadline));
  }

  private static StoreLookup status(String path, Supplier<Found> request) {
    UfsPath.check(path);
    try {
      Found found = request.get();
      return found.absent() ? StoreLookup.ABSENT : StoreLookup.present(found.status());
    } catch (UfsException e) {
      return StoreLookup.unknown(e);
    }
  }

  @Override
  public UfsListing list(String path, String startAfter, StoreDeadline deadline) {
    UfsPath.check(path);
    bucket.begin(deadline);
    return new S3Listing(lookup, path, startAfter == null ? "" : startAfter, pageEntries);
  }

  @Override
  public UfsFlatListing listFlat(
      String path, String startAfter, String endAt, StoreDeadline deadline) {
    UfsPath.check(path);
    bucket.begin(deadline);
    return new S3FlatListing(
        lookup, path, startAfter == null ? "" : startAfter, endAt, pageEntries);
  }

  @Override
  public List<String> splitPoints(String path, int ranges, StoreDeadline deadline) {
    UfsPath.check(path);
    return new SplitPoints(bucket, bucket.directoryKey(path), probes, deadline).find(ranges);
  }

  @Override
  public UfsStatus createDirectory(String path, UfsAttributes attributes, StoreDeadline deadline) {
    checkFree(path, deadline);
    create(path, bucket.directoryKey(path), deadline);
    return ObjectStatus.directory(UfsPath.name(path));
  }

  @Override
  public UfsStatus createFile(String path, UfsAttributes attributes, StoreDeadline deadline) {
    checkFree(path, deadline);
    create(path, bucket.keyOf(path), deadline);
    return mover.readAfterChange(path, deadline).status().toFile(UfsPath.name(path));
  }

  private void checkFree(String path, StoreDeadline deadline) {
    refuseRoot(path, "create");
    bucket.directories().checkName(path, deadline);
    if (!lookup.findForChange(path, deadline).absent()) {
      throw exists(path);
    }
    lookup.requireDirectory(UfsPath.parent(path), deadline);
  }

  private UfsException exists(String path) {
    return new UfsException(Kind.EXISTS, bucket.uriOf(path) + " already exists");
  }

  private void create(String path, String key, StoreDeadline deadline) {
    RequestStamp stamp = RequestStamp.next();
    try {
      bucket.create(key, stamp, deadline);
    } catch (UfsException e) {
      if (!S3Errors.isDisputed(e)) {
        throw e;
      }
      disputed.checkMade(path, key, stamp, e, deadline);
    }
  }

  @Override
  public void delete(String path, String expectedFingerprint, StoreDeadline deadline) {
    refuseRoot(path, "delete");
    Found found = findPresent(path, deadline);
    if (found.directory()) {
      if (!isEmpty(path, deadline)) {
        throw new UfsException(Kind.NOT_EMPTY, "The directory is not empty: " + bucket.uriOf(path));
      }
      mover.keepParent(path, deadline);
      mover.delete(path, bucket.directoryKey(path), null, null, deadline);
      return;
    }
    mover.checkExpected(path, found.file(), expectedFingerprint);
    mover.keepParent(path, deadline);
    mover.delete(
        path,
        bucket.keyOf(path),
        found.file(),
        expectedFingerprint == null ? null : found.file().condition(),
        deadline);
  }

  /**
   * What is to be changed.
   *
   * @throws UfsException ABSENT, and as {@link S3Lookup#findForChange}
   */
  private Found findPresent(String path, StoreDeadline deadline) {
    Found found = lookup.findForChange(path, deadline);
    if (found.absent()) {
      throw lookup.absent(path);
    }
    return found;
  }

  private boolean isEmpty(String path, StoreDeadline deadline) {
    try {
      return lookup.isEmptyDirectory(path, deadline);
    } catch (UfsException e) {
      throw e.beforeChange();
    }
  }

  @Override
  public void deleteRecursive(String path, StoreDeadline deadline) {
    UfsStep.Result first =
        step(new UfsStep(Action.DELETE, path, "", "", false, () -> true), deadline);
    try {
      if (!first.finished()) {
        finish(Action.DELETE, path, "", null, first.position(), deadline);
      }
    } catch (UfsException e) {
      throw e.afterChange("Deleted only part of " + uriOf(path) + ": " + e.getMessage());
    }
  }

  @Override
  public UfsStatus rename(
      String source, String destination, String expectedFingerprint, StoreDeadline deadline) {
    return move(source, destination, expectedFingerprint, null, deadline);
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
        Objects.toString(replacedFingerprint, ""),
        deadline);
  }

  /**
   * @param replaced see {@link UfsStep#replaced()}
   */
  private UfsStatus move(
      String source,
      String destination,
      String expectedFingerprint,
      String replaced,
      StoreDeadline deadline) {
    Found found = checkSource(source, destination, deadline);
    ObjectStatus old = checkDestination(found, destination, replaced, deadline);
    if (found.directory()) {
      moveDirectory(source, destination, replaced, deadline);
      return ObjectStatus.directory(UfsPath.name(destination));
    }
    mover.checkExpected(source, found.file(), expectedFingerprint);
    return mover
        .moveFile(source, found.file(), destination, old, deadline)
        .toFile(UfsPath.name(destination));
  }

  @Override
  public boolean isHalfRenamed(String source, String destination, StoreDeadline deadline) {
    Optional<StampedObject> original =
        StampedObject.read(bucket, bucket.keyOf(UfsPath.check(source)), deadline);
    Optional<StampedObject> copy =
        StampedObject.read(bucket, bucket.keyOf(UfsPath.check(destination)), deadline);
    if (original.isEmpty() || copy.isEmpty() || !copy.get().isCopyOf(original.get().status())) {
      return false;
    }
    ObjectHeaders headers = ObjectHeaders.of(original.get().head(), copy.get().stamp());
    headers.checkLock(copy.get());
    if (headers.hasMoreTagsThan(copy.get())) {
      throw new UfsException(
          Kind.REFUSED, "The copy " + uriOf(destination) + " lacks tags; the original was kept");
    }
    return true;
  }

  /** Returns what is at the source. */
  private Found checkSource(String source, String destination, StoreDeadline deadline) {
    refuseRoot(source, "rename");
    refuseRoot(destination, "rename to");
    if (UfsPath.isPrefix(source, destination) && !source.equals(destination)) {
      throw new UfsException(
          Kind.REFUSED, "Cannot move " + uriOf(source) + " into itself: " + uriOf(destination));
    }
    return findPresent(source, deadline);
  }

  /** Returns the file that the rename replaces; null if there is none. */
  private ObjectStatus checkDestination(
      Found source, String destination, String replaced, StoreDeadline deadline) {
    bucket.directories().checkName(destination, deadline);
    Found old = lookup.findForChange(destination, deadline);
    if (old.absent()) {
      String parent = UfsPath.parent(destination);
      // The source proves that its own ancestors exist.
      if (!UfsPath.isPrefix(parent, UfsPath.parent(source.path()))) {
        lookup.requireDirectory(parent, deadline);
      }
      return null;
    }
    if (replaced == null || source.path().equals(destination)) {
      throw exists(destination);
    }
    boolean expected =
        old.directory()
            ? isEmpty(destination, deadline)
            : replaced.isEmpty() || replaced.equals(old.file().fingerprint());
    if (!expected || old.directory() != source.directory()) {
      throw UfsException.notReplaced(uriOf(destination));
    }
    return old.file();
  }

  private void moveDirectory(
      String source, String destination, String replaced, StoreDeadline deadline) {
    mover.keepParent(source, deadline);
    try {
      String position = finish(Action.COPY, source, destination, replaced, "", deadline);
      finish(Action.DELETE_ORIGINALS, source, destination, replaced, position, deadline);
    } catch (UfsException e) {
      throw e.afterChange(
          "Moved only part of "
              + uriOf(source)
              + " to "
              + uriOf(destination)
              + ": "
              + e.getMessage());
    }
  }

  /** Runs all steps of an action within one deadline, and returns the last position. */
  private String finish(
      Action action,
      String path,
      String destination,
      String replaced,
      String position,
      StoreDeadline deadline) {
    UfsStep.Result result = new UfsStep.Result(false, position, 0, 0, 0);
    while (!result.finished()) {
      result =
          step(
              new UfsStep(
                  action, path, destination, result.position(), false, () -> true, replaced, null),
              deadline);
    }
    return result.position();
  }

  @Override
  public UfsStep.Result step(UfsStep step, StoreDeadline deadline) {
    refuseRoot(step.path(), step.action() == Action.DELETE ? "delete" : "rename");
    if (step.action() != Action.DELETE) {
      refuseRoot(step.destination(), "rename to");
    }
    return switch (step.action()) {
      case DELETE -> deleteStep(step, deadline);
      case PREPARE -> prepareStep(step, deadline);
      case COPY -> trees.copy(step, deadline);
      case DELETE_ORIGINALS, DELETE_COPIES -> trees.delete(step, deadline);
    };
  }

  private UfsStep.Result deleteStep(UfsStep step, StoreDeadline deadline) {
    String path = step.path();
    if (step.position().isEmpty()) {
      Found found = findPresent(path, deadline);
      if (step.deletable() != null && !step.deletable().test(path, found.status())) {
        return new UfsStep.Result(false, "", 0, 0, 0);
      }
      mover.keepParent(path, deadline);
      if (!found.directory()) {
        mover.delete(path, bucket.keyOf(path), found.file(), null, deadline);
        return new UfsStep.Result(true, "", 1, 0, 0);
      }
    }
    return new TreeDeleter(bucket, batches, step, deadline).deleteAll(lookup);
  }

  private UfsStep.Result prepareStep(UfsStep step, StoreDeadline deadline) {
    Found found = checkSource(step.path(), step.destination(), deadline);
    checkDestination(found, step.destination(), step.replaced(), deadline);
    mover.keepParent(step.path(), deadline);
    return new UfsStep.Result(
        true, StepPosition.start(Action.PREPARE, !found.directory()).text(), 0, 0, 0);
  }

  @Override
  public UfsStatus setAttributes(String path, UfsAttributes attributes, StoreDeadline deadline) {
    UfsPath.check(path);
    Found found = findPresent(path, deadline);
    if (!attributes.isEmpty()) {
      throw new UfsException(
          Kind.UNSUPPORTED,
          "S3 has no owner, group, mode or modification time to set: " + uriOf(path));
    }
    return found.status();
  }

  private void refuseRoot(String path, String action) {
    if (UfsPath.check(path).isEmpty()) {
      throw new UfsException(
          Kind.REFUSED, "Cannot " + action + " the root of a store: " + bucket.uriOf(""));
    }
  }

  @Override
  public boolean supportsOwnership() {
    return false;
  }

  @Override
  public boolean supportsModificationTimes() {
    return false;
  }

  @Override
  public boolean supportsDirectories() {
    return false;
  }

  @Override
  public boolean supportsOrderedListing() {
    return true;
  }

  @Override
  public boolean supportsAtomicRename() {
    return false;
  }

  @Override
  public boolean supportsRenameInSteps() {
    return true;
  }

  @Override
  public boolean needsStepsToRename(long fileBytes, StoreDeadline deadline) {
    return copier.method().needsSteps(fileBytes, deadline);
  }

  @Override
  public boolean supportsReplaceInSteps() {
    return true;
  }

  /** For files; directories have nothing to compare. */
  @Override
  public boolean supportsConditionalMutations() {
    return bucket.options().conditionsHold();
  }

  @Override
  public boolean supportsFlatListing() {
    return true;
  }

  /** While the store's order is unknown, a range is a walk through its directories. */
  @Override
  public boolean hasCheapRanges() {
    return bucket.order().isByKey();
  }

  @Override
  public StoreRequests requests() {
    return bucket.requests();
  }

  @Override
  public StorePrices prices() {
    return bucket.options().prices();
  }

  @Override
  public void close() {
    trees.close();
    copier.close();
    probes.close();
    bucket.close();
  }
}
