package io.cadastre.ufs.s3;

import io.cadastre.ufs.s3.StepPosition.Upload;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import io.cadastre.ufs.spi.UfsStep;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;

/**
 * The steps that rename a directory, or a file that is too large for one deadline. All objects are
 * copied and verified before the first one is deleted, so one side is always complete. A step holds
 * at most a page of keys.
 *
 * <p>An object is deleted only if a listing has just shown its equal on the other side. What other
 * programs write in the meantime therefore stays where it is.
 *
 * <p>Thread-safe; keeps a few threads for copies.
 */
final class TreeMover implements AutoCloseable {
  /** Concurrent copies, for all renames of the store; few, so that lookups get through. */
  private static final int COPY_THREADS = 16;

  private final S3Bucket bucket;
  private final ObjectCopier copier;
  private final RequestThreads threads;

  TreeMover(S3Bucket bucket, ObjectCopier copier) {
    this.bucket = bucket;
    this.copier = copier;
    this.threads = new RequestThreads("s3-copy " + bucket.name(), COPY_THREADS);
  }

  /** Copies the next small objects concurrently, or the next parts of one large object. */
  UfsStep.Result copy(UfsStep step, StoreDeadline deadline) {
    StepPosition at = StepPosition.of(step);
    ObjectRange from = ObjectRange.of(bucket, step.path(), at);
    ObjectRange to = ObjectRange.of(bucket, step.destination(), at);
    ObjectRange.Page page = from.firstPage(deadline);
    List<ObjectStatus> objects = page.objects();
    if (at.upload() != null && !isOfFirst(at.upload(), objects, from, to)) {
      copier.abort(at.upload());
      return new UfsStep.Result(false, at.withUpload(null).text(), 0, 0, 0);
    }
    if (objects.isEmpty()) {
      return new UfsStep.Result(true, at.text(), 0, 0, 0);
    }
    if (at.file() || at.upload() != null || isLarge(objects.get(0), step)) {
      return copyInParts(step, page, from, to, deadline);
    }
    List<Callable<ObjectStatus>> copies = new ArrayList<>();
    for (ObjectStatus object : objects.stream().takeWhile(o -> !isLarge(o, step)).toList()) {
      copies.add(() -> copyOne(step, object, to.prefix() + from.name(object), deadline));
    }
    List<ObjectStatus> copied = threads.first(copies, step.proceed());
    return new UfsStep.Result(
        page.last() && copied.size() == objects.size(),
        verify(copied, from, to, deadline).text(),
        copied.size(),
        copied.stream().mapToLong(ObjectStatus::size).sum(),
        0);
  }

  private static boolean isOfFirst(
      Upload upload, List<ObjectStatus> objects, ObjectRange from, ObjectRange to) {
    return !objects.isEmpty()
        && upload.key().equals(to.prefix() + from.name(objects.get(0)))
        && upload.etag().equals(objects.get(0).etag());
  }

  /** A single copy of several gigabytes can outlast the deadline, and would do so every time. */
  private boolean isLarge(ObjectStatus object, UfsStep step) {
    return object.size() > bucket.options().singleCopyMaxBytes()
        || (step.repeated() && object.size() > ObjectCopier.PART_BYTES);
  }

  private ObjectStatus copyOne(
      UfsStep step, ObjectStatus object, String key, StoreDeadline deadline) {
    try {
      copier.copy(object, key, RequestStamp.next(), deadline);
    } catch (UfsException e) {
      // A request that was sent again finds the copy of the first one.
      Optional<ObjectStatus> there =
          S3Errors.isDisputed(e) ? head(key, deadline) : Optional.empty();
      if (there.isEmpty()) {
        throw retryableIfDisputed(e);
      }
      if (object.condition() == null || !object.hasContentOf(there.get())) {
        deleteEarlierCopy(step, object, there.get(), deadline);
        copier.copy(object, key, RequestStamp.next(), deadline);
      }
    }
    return object;
  }

  /** The source has changed since it was listed. The next attempt lists it again. */
  private static UfsException retryableIfDisputed(UfsException failure) {
    return S3Errors.isDisputed(failure)
        ? new UfsException(Kind.UNAVAILABLE, failure.getMessage(), failure)
        : failure;
  }

  /** The ETag does not prove that an object is a copy, so it is copied again, or refused. */
  private void deleteEarlierCopy(
      UfsStep step, ObjectStatus object, ObjectStatus there, StoreDeadline deadline) {
    if (object.size() != there.size() || !(step.repeated() || object.isMultipart())) {
      throw new UfsException(
          Kind.EXISTS, "Another program has created " + there.key() + " during the rename");
    }
    bucket.delete(there.key(), there.condition(), deadline);
  }

  private Optional<ObjectStatus> head(String key, StoreDeadline deadline) {
    return bucket.head(key, deadline).map(head -> ObjectStatus.of(key, head));
  }

  private UfsStep.Result copyInParts(
      UfsStep step,
      ObjectRange.Page page,
      ObjectRange from,
      ObjectRange to,
      StoreDeadline deadline) {
    StepPosition at = from.at();
    ObjectStatus object = page.objects().get(0);
    if (!step.proceed().getAsBoolean()) {
      return new UfsStep.Result(false, at.text(), 0, 0, 0);
    }
    Upload before =
        at.upload() == null
            ? begin(step, object, to.prefix() + from.name(object), deadline)
            : at.upload();
    Upload upload;
    try {
      upload = copier.copyParts(object, before, step.proceed(), deadline);
      if (upload.parts().size() == before.parts().size()
          && copier.copiedBytes(object, upload) == object.size()) {
        copier.complete(upload, deadline);
        String next = verify(List.of(object), from, to, deadline).withUpload(null).text();
        return new UfsStep.Result(page.last() && page.objects().size() == 1, next, 1, 0, 0);
      }
    } catch (UfsException e) {
      if (at.upload() == null || S3Errors.isDisputed(e)) {
        copier.abort(before);
      }
      if (at.upload() != null && S3Errors.isDisputed(e)) {
        // The upload has expired, or an earlier attempt has completed it.
        return new UfsStep.Result(false, at.withUpload(null).text(), 0, 0, 0);
      }
      throw retryableIfDisputed(e);
    }
    long bytes = copier.copiedBytes(object, upload) - copier.copiedBytes(object, before);
    return new UfsStep.Result(false, at.withUpload(upload).text(), 0, bytes, 0);
  }

  private Upload begin(UfsStep step, ObjectStatus object, String key, StoreDeadline deadline) {
    head(key, deadline).ifPresent(there -> deleteEarlierCopy(step, object, there, deadline));
    try {
      return copier.begin(object, key, RequestStamp.next(), deadline);
    } catch (UfsException e) {
      throw retryableIfDisputed(e);
    }
  }

  /** Checks that the destination lists each copy with its size, and returns the next position. */
  private static StepPosition verify(
      List<ObjectStatus> copied, ObjectRange from, ObjectRange to, StoreDeadline deadline) {
    StepPosition at = from.at();
    if (copied.isEmpty()) {
      return at;
    }
    Map<String, ObjectStatus> copies = to.find(copied.stream().map(from::name).toList(), deadline);
    List<ObjectStatus> withOtherEtags = new ArrayList<>();
    for (ObjectStatus object : copied) {
      ObjectStatus copy = copies.get(from.name(object));
      if (copy == null || copy.size() != object.size()) {
        throw new UfsException(
            Kind.REFUSED, "The copy of " + object.key() + " is missing or has changed");
      }
      if (object.condition() == null || !object.hasContentOf(copy)) {
        withOtherEtags.add(object);
      }
      if (!object.hasContentOf(copy) && !object.isMultipart() && !copy.isMultipart()) {
        at = at.withNewEtags();
      }
    }
    return at.withCopied(withOtherEtags).withAfter(from.name(copied.get(copied.size() - 1)));
  }

  /** Deletes the next originals or the next copies, as the step's action says. */
  UfsStep.Result delete(UfsStep step, StoreDeadline deadline) {
    StepPosition at = StepPosition.of(step);
    if (at.upload() != null) {
      copier.abort(at.upload());
      at = at.withUpload(null);
    }
    boolean originals = step.action() == UfsStep.Action.DELETE_ORIGINALS;
    ObjectRange doomed = ObjectRange.of(bucket, originals ? step.path() : step.destination(), at);
    ObjectRange other = ObjectRange.of(bucket, originals ? step.destination() : step.path(), at);
    return new TreeDeleter(bucket, step, deadline)
        .delete(doomed, page -> withEquals(page, doomed, other, originals, deadline));
  }

  private static List<ObjectStatus> withEquals(
      List<ObjectStatus> page,
      ObjectRange doomed,
      ObjectRange other,
      boolean originals,
      StoreDeadline deadline) {
    Map<String, ObjectStatus> others =
        other.find(page.stream().map(doomed::name).toList(), deadline);
    List<ObjectStatus> chosen = new ArrayList<>();
    for (ObjectStatus object : page) {
      ObjectStatus equal = others.get(doomed.name(object));
      if (equal != null
          && isCopy(originals ? object : equal, originals ? equal : object, doomed.at())) {
        chosen.add(object);
      }
    }
    return chosen;
  }

  /**
   * Where copying changes the ETag, the position and the time show whether the original was
   * overwritten after it was copied. An undo also deletes the copies of a step that was not saved.
   */
  private static boolean isCopy(ObjectStatus original, ObjectStatus copy, StepPosition at) {
    if (original.size() != copy.size()) {
      return false;
    }
    if (original.condition() != null && original.hasContentOf(copy)) {
      return true;
    }
    boolean etagChanges =
        at.newEtags()
            || original.condition() == null
            || original.isMultipart()
            || copy.isMultipart();
    return etagChanges
        && (at.action() != UfsStep.Action.DELETE_ORIGINALS || at.copied().mayInclude(original))
        && original.modified() != null
        && copy.modified() != null
        && !original.modified().isAfter(copy.modified());
  }

  @Override
  public void close() {
    threads.close();
  }
}
