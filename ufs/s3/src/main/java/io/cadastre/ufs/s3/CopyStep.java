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
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;

/**
 * One step that copies the next small objects concurrently, or the next parts of one large object.
 * A repeated step adopts the copies that carry its rename's stamp. Any other object at the
 * destination stops the rename, unless the caller asked to replace it. For one call.
 */
final class CopyStep {
  /** After so many restarts of one multipart copy, a step fails instead of reporting progress. */
  private static final int MAX_RESTARTS = 3;

  private final S3Bucket bucket;
  private final ObjectCopier copier;
  private final MultipartCopier multipart;
  private final UfsStep step;
  private final StoreDeadline deadline;
  private final StepPosition at;
  private final ObjectRange from;
  private final ObjectRange to;

  /** The originals whose copies this step has made, and that may have no stamp. */
  private final Set<ObjectStatus> unstamped = ConcurrentHashMap.newKeySet();

  CopyStep(
      S3Bucket bucket,
      ObjectCopier copier,
      MultipartCopier multipart,
      UfsStep step,
      StoreDeadline deadline) {
    this.bucket = bucket;
    this.copier = copier;
    this.multipart = multipart;
    this.step = step;
    this.deadline = deadline;
    this.at = StepPosition.of(step);
    this.from = ObjectRange.of(bucket, step.path(), at);
    this.to = ObjectRange.of(bucket, step.destination(), at);
  }

  UfsStep.Result run(RequestThreads threads) {
    ObjectRange.Page page = from.firstPage(deadline);
    List<ObjectStatus> objects = page.objects();
    if (at.upload() != null && (objects.isEmpty() || !isUploading(objects.get(0)))) {
      return restart(
          new UfsException(
              Kind.REFUSED, "Another program keeps changing " + bucket.uriOf(step.path())));
    }
    if (objects.isEmpty()) {
      return new UfsStep.Result(true, at.text(), 0, 0, 0);
    }
    if (at.upload() != null || isLarge(objects.get(0))) {
      return copyLarge(page);
    }
    List<ObjectStatus> small = objects.stream().takeWhile(object -> !isLarge(object)).toList();
    Set<String> taken =
        bucket.options().conditionsHold() && !step.repeated() && step.replaced() == null
            ? Set.of()
            : to.find(small.stream().map(from::name).toList(), deadline).keySet();
    List<Callable<ObjectStatus>> copies = new ArrayList<>();
    for (ObjectStatus object : small) {
      copies.add(
          () -> {
            Optional<Copy> copy =
                taken.contains(from.name(object)) ? stillToDo(object) : Optional.of(copyOf(object));
            copy.ifPresent(this::copyWhole);
            return object;
          });
    }
    List<ObjectStatus> copied = threads.first(copies, step.proceed());
    return verified(page, copied, copied.stream().mapToLong(ObjectStatus::size).sum());
  }

  private Copy copyOf(ObjectStatus object) {
    return new Copy(object, to.prefix() + from.name(object), null, at.renameId());
  }

  private boolean isUploading(ObjectStatus object) {
    return at.upload().key().equals(copyOf(object).key())
        && at.upload().etag().equals(object.etag());
  }

  /** A single copy of several gigabytes can outlast the deadline, and would do so every time. */
  private boolean isLarge(ObjectStatus object) {
    return object.size() > bucket.options().singleCopyMaxBytes()
        || (at.file() && object.size() > 0)
        || (step.repeated() && object.size() > MultipartCopier.PART_BYTES);
  }

  /**
   * Checks the destination of an object. Returns empty if its copy is already there.
   *
   * @throws UfsException EXISTS if another writer's object is there
   */
  private Optional<Copy> stillToDo(ObjectStatus object) {
    Copy copy = copyOf(object);
    StampedObject there = StampedObject.read(bucket, copy.key(), deadline).orElse(null);
    if (there == null) {
      return Optional.of(copy);
    }
    if (there.stamp().equals(copy.stamp())
        || (at.isOfEarlierRelease()
            && object.condition() != null
            && object.hasContentOf(there.status()))) {
      return Optional.empty();
    }
    if (step.replaced() != null && from.name(object).isEmpty()) {
      if (!at.file()) {
        // The replaced directory keeps its marker, so an undo leaves the directory in place.
        return Optional.empty();
      }
      if (step.replaced().isEmpty() || step.replaced().equals(there.status().fingerprint())) {
        return Optional.of(copy.replacing(there.status()));
      }
    }
    if (there.stamp().isOfRename(at.renameId())) {
      // The original was overwritten after an earlier attempt had copied it.
      return Optional.of(copy.replacing(there.status()));
    }
    throw new UfsException(
        Kind.EXISTS,
        "Another program has written " + bucket.uri(copy.key()) + " during the rename");
  }

  private void copyWhole(Copy copy) {
    try {
      ObjectHeaders headers = copier.headers(copy, deadline);
      copier.copyWhole(copy, headers, deadline);
      checkLock(copy, headers);
      if (!headers.hasStamp() || !bucket.options().stampsHold()) {
        unstamped.add(copy.source());
      }
    } catch (UfsException e) {
      if (!hasArrived(copy, e)) {
        throw S3Errors.retryableIfDisputed(e);
      }
    }
  }

  private void checkLock(Copy copy, ObjectHeaders headers) {
    if (headers.hasLock()) {
      StampedObject.read(bucket, copy.key(), deadline).ifPresent(headers::checkLock);
    }
  }

  /** A request that was sent twice is refused because of the copy that it has made itself. */
  private boolean hasArrived(Copy copy, UfsException failure) {
    try {
      return (S3Errors.isDisputed(failure) || S3Errors.isTaken(failure) || S3Errors.isGone(failure))
          && stillToDo(copy.source()).isEmpty();
    } catch (UfsException e) {
      throw failure.inFlight() ? failure : e;
    }
  }

  private UfsStep.Result copyLarge(ObjectRange.Page page) {
    ObjectStatus object = page.objects().get(0);
    Copy copy = stillToDo(object).orElse(null);
    Upload upload = at.upload();
    if (copy == null) {
      if (upload != null) {
        multipart.abort(upload);
      }
      return verified(page, List.of(object), 0);
    }
    if (!step.proceed().getAsBoolean()) {
      return new UfsStep.Result(false, at.text(), 0, 0, 0);
    }
    long before = upload == null ? 0 : multipart.copiedBytes(object, upload);
    try {
      if (upload == null) {
        upload =
            copier
                .begin(copy, copier.headers(copy, deadline), step.proceed(), deadline)
                .orElse(null);
      } else if (before < object.size()) {
        upload = nextParts(object, upload);
      } else {
        ObjectHeaders headers = copier.headers(copy, deadline);
        multipart.complete(copy, upload, deadline);
        checkLock(copy, headers);
        return verified(page, List.of(object), 0);
      }
    } catch (UfsException e) {
      if (hasArrived(copy, e)) {
        return verified(page, List.of(object), 0);
      }
      if (at.upload() != null && (S3Errors.isDisputed(e) || e.kind() == Kind.UNSUPPORTED)) {
        return restart(S3Errors.retryableIfDisputed(e));
      }
      throw S3Errors.retryableIfDisputed(e);
    }
    if (upload == null) {
      copyWhole(copy);
      return verified(page, List.of(object), object.size());
    }
    return new UfsStep.Result(
        false, at.withUpload(upload).text(), 0, multipart.copiedBytes(object, upload) - before, 0);
  }

  /** A part that arrives late is invisible, so the next step need not wait for it. */
  private Upload nextParts(ObjectStatus object, Upload upload) {
    try {
      return multipart.copyParts(object, upload, step.proceed(), deadline);
    } catch (UfsException e) {
      throw e.beforeChange();
    }
  }

  private UfsStep.Result restart(UfsException cause) {
    if (at.restarts() >= MAX_RESTARTS) {
      throw cause;
    }
    multipart.abort(at.upload());
    return new UfsStep.Result(false, at.restarted().text(), 0, 0, 0);
  }

  /** Checks that the destination lists each copy with its size, and advances the position. */
  private UfsStep.Result verified(ObjectRange.Page page, List<ObjectStatus> copied, long bytes) {
    Map<String, ObjectStatus> copies =
        copied.isEmpty() ? Map.of() : to.find(copied.stream().map(from::name).toList(), deadline);
    StepPosition next = at.withUpload(null);
    for (ObjectStatus object : copied) {
      String name = from.name(object);
      ObjectStatus copy = copies.get(name);
      if (copy == null || (copy.size() != object.size() && !object.isMarker())) {
        throw new UfsException(
            Kind.REFUSED, "The copy of " + object.key() + " is missing or has changed");
      }
      if (unstamped.contains(object) && !object.hasContentOf(copy)) {
        next = next.withCopied(object);
      }
      next = next.withAfter(name);
    }
    boolean finished = page.last() && copied.size() == page.objects().size();
    return new UfsStep.Result(finished, next.text(), copied.size(), bytes, 0);
  }
}
