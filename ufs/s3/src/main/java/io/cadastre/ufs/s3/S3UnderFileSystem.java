package io.cadastre.ufs.s3;

import io.cadastre.ufs.objects.ObjectLookup;
import io.cadastre.ufs.objects.ObjectLookup.Found;
import io.cadastre.ufs.objects.ObjectStatus;
import io.cadastre.ufs.objects.ObjectUnderFileSystem;
import io.cadastre.ufs.objects.RequestThreads;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.StorePlace;
import io.cadastre.ufs.spi.StorePrices;
import io.cadastre.ufs.spi.StoreRequests;
import io.cadastre.ufs.spi.UfsAttributes;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import io.cadastre.ufs.spi.UfsPath;
import io.cadastre.ufs.spi.UfsStatus;
import io.cadastre.ufs.spi.UfsStep;
import io.cadastre.ufs.spi.UfsStep.Action;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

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
final class S3UnderFileSystem extends ObjectUnderFileSystem {
  private static final Logger LOG = LoggerFactory.getLogger(S3UnderFileSystem.class);

  /** Concurrent lookups before changes, apart from one that each change sends itself. */
  private static final int LOOKUP_THREADS = 16;

  /**
   * Concurrent copies and markers, for all changes of the store; few, so that lookups get through.
   */
  private static final int COPY_THREADS = 16;

  private final S3Bucket bucket;
  private final ObjectLookup lookup;
  private final ChangeChecks checks;
  private final EmptyObjects empty;
  private final BucketIdentity identity;
  private final ObjectCopier copier;
  private final BatchDeleter batches;
  private final ObjectMover mover;
  private final TreeMover trees;
  private final RequestThreads lookups;
  private final RequestThreads copies;

  /**
   * @param pageEntries most entries in a page that is given out
   */
  S3UnderFileSystem(S3Bucket bucket, int pageEntries) {
    super(bucket, "s3-probe " + bucket.name(), pageEntries);
    this.bucket = bucket;
    this.lookup = new ObjectLookup(bucket);
    this.identity = new BucketIdentity(bucket);
    this.lookups = new RequestThreads("s3-lookup " + bucket.name(), LOOKUP_THREADS);
    this.copies = new RequestThreads("s3-copy " + bucket.name(), COPY_THREADS);
    this.checks = new ChangeChecks(bucket, lookup, lookups);
    DisputedChange disputed = new DisputedChange(bucket, lookup);
    this.empty = new EmptyObjects(bucket, checks, disputed, copies);
    this.batches = new BatchDeleter(bucket);
    this.copier = new ObjectCopier(bucket);
    this.mover = new ObjectMover(bucket, lookup, disputed, copier);
    this.trees = new TreeMover(bucket, copier, batches, copies);
  }

  @Override
  public String type() {
    return bucket.type();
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
  public void checkMount(boolean writable, StoreDeadline deadline) {
    if (!writable || bucket.options().aws()) {
      return;
    }
    bucket.google().checkWritable();
    try {
      // The response identifies the server, and `rootIdentity` reuses it.
      identity.get(StoreDeadline.afterMillis(deadline.remainingMillis() / 2));
    } catch (UfsException e) {
      // A mount can be made writable while its store is down. Each change is checked too.
      LOG.debug("Cannot identify the server of {}", uriOf(""), e);
    }
    bucket.google().checkWritable();
  }

  @Override
  public List<String> mountWarnings(boolean writable, StoreDeadline deadline) {
    return writable ? bucket.google().warnings() : List.of();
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
  protected Map<String, Found> findAll(List<String> paths, StoreDeadline deadline) {
    return checks.find(paths, deadline);
  }

  @Override
  public UfsStatus createDirectory(String path, UfsAttributes attributes, StoreDeadline deadline) {
    empty.createDirectories(List.of(path), deadline);
    return ObjectStatus.directory(UfsPath.name(path));
  }

  @Override
  public void createDirectories(List<String> paths, StoreDeadline deadline) {
    empty.createDirectories(paths, deadline);
  }

  @Override
  public boolean impliesDirectory(String path) {
    return bucket.directories().isImplied(path);
  }

  @Override
  public void createMarker(String path, StoreDeadline deadline) {
    empty.createMarker(path, deadline);
  }

  @Override
  public void keepDirectory(String path, StoreDeadline deadline) {
    checks.refuseRoot(path, "create");
    checks.createMarkers(List.of(bucket.directoryKey(path)), deadline);
  }

  @Override
  public void createLastingMarker(String path, StoreDeadline deadline) {
    empty.createLastingMarker(path, deadline);
  }

  @Override
  public void deleteMarkers(List<String> paths, StoreDeadline deadline) {
    paths.forEach(path -> checks.refuseRoot(path, "delete the marker of"));
    List<String> keys =
        paths.stream().filter(this::impliesDirectory).map(bucket::directoryKey).toList();
    batches.deleteAll(bucket.ownMarkers().deletable(keys, lookups, deadline), deadline);
  }

  @Override
  public UfsStatus createFile(String path, UfsAttributes attributes, StoreDeadline deadline) {
    empty.createFile(path, deadline);
    return mover.readAfterChange(path, deadline).status().toFile(UfsPath.name(path));
  }

  @Override
  public void delete(String path, String expectedFingerprint, StoreDeadline deadline) {
    checks.refuseRoot(path, "delete");
    Runnable keepParent = checks.keepParents(List.of(path), deadline);
    Found found = checks.findPresent(path, deadline);
    if (found.directory()) {
      if (!checks.isEmpty(path, deadline)) {
        throw new UfsException(Kind.NOT_EMPTY, "The directory is not empty: " + bucket.uriOf(path));
      }
      keepParent.run();
      mover.delete(path, bucket.directoryKey(path), null, null, deadline);
      return;
    }
    mover.checkExpected(path, found.file(), expectedFingerprint);
    keepParent.run();
    mover.delete(
        path,
        bucket.keyOf(path),
        found.file(),
        expectedFingerprint == null ? null : found.file().condition(),
        deadline);
  }

  @Override
  public void deleteFiles(Map<String, String> fingerprints, StoreDeadline deadline) {
    fingerprints.keySet().forEach(path -> checks.refuseRoot(path, "delete"));
    Supplier<List<String>> missing = checks.missingMarkers(fingerprints.keySet(), deadline);
    List<ObjectStatus> files = compare(fingerprints, deadline);
    if (!files.isEmpty() && !missing.get().isEmpty()) {
      checks.createMarkers(missing.get(), deadline);
      // The markers have taken time, and a store may ignore the conditions of the delete.
      files = compare(fingerprints, deadline);
    }
    if (!files.isEmpty()) {
      batches.deleteAll(files, deadline);
    }
  }

  /** Returns the files that exist, if each of them has its expected fingerprint. */
  private List<ObjectStatus> compare(Map<String, String> fingerprints, StoreDeadline deadline) {
    List<ObjectStatus> files = new ArrayList<>();
    for (Found found : new TreeMap<>(checks.find(fingerprints.keySet(), deadline)).values()) {
      if (!found.absent()) {
        mover.checkExpected(found.path(), found.file(), fingerprints.get(found.path()));
        files.add(found.file());
      }
    }
    return files;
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
    // A file needs a HEAD for its attributes anyway, which then also proves its version.
    AtomicReference<Optional<StampedObject>> head = new AtomicReference<>(Optional.empty());
    Supplier<Found> findSource =
        () -> {
          head.set(readVersion(source, expectedFingerprint, deadline));
          return head.get()
              .map(file -> new Found(source, file.status(), false))
              .orElseGet(() -> checks.findPresent(source, deadline));
        };
    ChangeChecks.Rename rename =
        checks.checkRename(source, destination, replaced, findSource, deadline);
    Found found = rename.source();
    if (found.directory()) {
      rename.keepParent().run();
      moveDirectory(source, destination, replaced, deadline);
      return ObjectStatus.directory(UfsPath.name(destination));
    }
    mover.checkExpected(source, found.file(), expectedFingerprint);
    rename.keepParent().run();
    return mover
        .moveFile(source, found.file(), destination, rename.replaced(), head.get(), deadline)
        .toFile(UfsPath.name(destination));
  }

  /** Empty unless the file has this fingerprint. */
  private Optional<StampedObject> readVersion(
      String path, String fingerprint, StoreDeadline deadline) {
    return fingerprint == null
        ? Optional.empty()
        : StampedObject.read(bucket, bucket.keyOf(path), deadline)
            .filter(file -> file.status().fingerprint().equals(fingerprint));
  }

  @Override
  public int maxConnections() {
    return bucket.options().connectionsMax();
  }

  @Override
  public boolean isHalfRenamed(String source, String destination, StoreDeadline deadline) {
    Optional<StampedObject> original =
        StampedObject.read(bucket, bucket.keyOf(UfsPath.check(source)), deadline);
    Optional<StampedObject> copy =
        StampedObject.read(bucket, bucket.keyOf(UfsPath.check(destination)), deadline);
    if (original.isEmpty() || copy.isEmpty()) {
      return false;
    }
    CopyProof.Head there = copy.get().asEvidence(bucket.options());
    if (!CopyProof.of(CopyProof.Rename.UNKNOWN, original.get().status(), there).isMade()) {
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

  private void moveDirectory(
      String source, String destination, String replaced, StoreDeadline deadline) {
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
    checks.refuseRoot(step.path(), step.action() == Action.DELETE ? "delete" : "rename");
    if (step.action() != Action.DELETE) {
      checks.refuseRoot(step.destination(), "rename to");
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
    ObjectRange range = ObjectRange.of(bucket, path, StepPosition.of(step));
    TreeDeleter deleter = new TreeDeleter(bucket, batches, step, deadline);
    if (!step.position().isEmpty()) {
      return deleter.deleteAll(range, range.firstPage(deadline), Optional.empty());
    }
    Runnable keepParent = checks.keepParents(List.of(path), deadline);
    Supplier<Optional<ObjectStatus>> hidden =
        checks.start(() -> lookup.object(bucket.keyOf(path), deadline));
    ObjectRange.Page page = range.firstPage(deadline);
    Found found = findDirectory(path, page, deadline);
    if (step.deletable() != null && !step.deletable().test(path, found.status())) {
      return new UfsStep.Result(false, "", 0, 0, 0);
    }
    keepParent.run();
    if (!found.directory()) {
      mover.delete(path, bucket.keyOf(path), found.file(), null, deadline);
      return new UfsStep.Result(true, "", 1, 0, 0);
    }
    return deleter.deleteAll(
        range, page.objects().isEmpty() ? range.firstPage(deadline) : page, hidden.get());
  }

  /** As {@link ChangeChecks#findPresent}, with the first page of the keys below the path. */
  private Found findDirectory(String path, ObjectRange.Page below, StoreDeadline deadline) {
    return below.objects().isEmpty()
        ? checks.findPresent(path, deadline)
        : new Found(path, null, true);
  }

  private UfsStep.Result prepareStep(UfsStep step, StoreDeadline deadline) {
    ObjectRange range =
        ObjectRange.of(bucket, step.path(), StepPosition.start(Action.PREPARE, false));
    Supplier<ObjectRange.Page> page = checks.start(() -> range.firstPage(deadline));
    ChangeChecks.Rename rename =
        checks.checkRename(
            step.path(),
            step.destination(),
            step.replaced(),
            () -> findDirectory(step.path(), page.get(), deadline),
            deadline);
    rename.keepParent().run();
    String position = StepPosition.start(Action.PREPARE, !rename.source().directory()).text();
    return new UfsStep.Result(
        true,
        position,
        0,
        0,
        0,
        page.get().objects().isEmpty()
            ? UfsStep.Responses.NONE
            : new SharedPage(range, page.get()));
  }

  @Override
  public UfsStatus setAttributes(String path, UfsAttributes attributes, StoreDeadline deadline) {
    UfsPath.check(path);
    Found found = checks.findPresent(path, deadline);
    if (!attributes.isEmpty()) {
      throw new UfsException(
          Kind.UNSUPPORTED,
          "S3 has no owner, group, mode or modification time to set: " + uriOf(path));
    }
    return found.status();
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

  @Override
  public boolean supportsBatches() {
    return true;
  }

  /** MinIO forwards the HEAD of a missing key to its replica, and other stores may do the same. */
  @Override
  public boolean hasCheapFileStatus() {
    return bucket.options().aws();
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
    copies.close();
    lookups.close();
    copier.close();
    super.close();
    bucket.close();
  }
}
