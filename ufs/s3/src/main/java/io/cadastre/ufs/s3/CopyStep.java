package io.cadastre.ufs.s3;

import io.cadastre.core.path.NamespacePath;
import io.cadastre.ufs.objects.ObjectStatus;
import io.cadastre.ufs.objects.RequestThreads;
import io.cadastre.ufs.s3.BackgroundCopies.Progress;
import io.cadastre.ufs.s3.BackgroundCopies.Work;
import io.cadastre.ufs.s3.CopyProof.Rename;
import io.cadastre.ufs.s3.StepPosition.Upload;
import io.cadastre.ufs.s3.request.MarkersFirst;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import io.cadastre.ufs.spi.UfsStep;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;

/**
 * One step of copying. Depending on the next object, it does one of these:
 *
 * <ul>
 *   <li>It copies the next small objects concurrently.
 *   <li>It begins the {@link Upload}s of the next large objects.
 *   <li>It continues these uploads; see {@link BackgroundCopies}.
 *   <li>It completes the first ones that have all their parts.
 * </ul>
 *
 * <p>A marker that Cadastre has created is not copied if the next key is below it. It has no
 * attributes to keep, and that key's copy implies the directory. A {@linkplain
 * ObjectStatus#isRealDirectory real directory} is created, because its copy would be a file.
 *
 * <p>A repeated step adopts the copies that carry its rename's stamp. Any other object at the
 * destination stops the rename, unless the caller asked to replace it. For one call.
 */
final class CopyStep {
  /** After so many restarts of one object's copy, a step fails instead of reporting progress. */
  private static final int MAX_RESTARTS = 3;

  /** No further upload is begun when so many parts are waiting. This bounds the position. */
  private static final int MAX_WAITING_PARTS = 4 * BackgroundCopies.MAX_REQUESTS;

  /** In place of an ETag, the results of a whole copy. The second may lack its stamp. */
  private static final String STAMPED = "stamped";

  private static final String UNSTAMPED = "unstamped";

  private final S3Bucket bucket;
  private final ObjectCopier copier;
  private final UfsStep step;
  private final StoreDeadline deadline;
  private final StepPosition at;
  private final ObjectRange from;
  private final ObjectRange to;

  /** The uploads for the next position, by their originals. */
  private final Map<ObjectStatus, Upload> uploads = new LinkedHashMap<>();

  /** The originals whose copies this step verifies, and that may have no stamp. */
  private final Set<ObjectStatus> unstamped = ConcurrentHashMap.newKeySet();

  /** The markers that this step has left out. */
  private final Set<ObjectStatus> implied = ConcurrentHashMap.newKeySet();

  CopyStep(S3Bucket bucket, ObjectCopier copier, UfsStep step, StoreDeadline deadline) {
    this.bucket = bucket;
    this.copier = copier;
    this.step = step;
    this.deadline = deadline;
    this.at = StepPosition.of(step);
    this.from = ObjectRange.of(bucket, step.path(), at);
    this.to = ObjectRange.of(bucket, step.destination(), at);
  }

  UfsStep.Result run(RequestThreads threads) {
    ObjectRange.Page page = SharedPage.of(step, from).orElseGet(() -> from.firstPage(deadline));
    List<ObjectStatus> objects = page.objects();
    for (ObjectStatus object : objects) {
      at.uploads().stream()
          .filter(upload -> fits(upload, object))
          .forEach(upload -> uploads.put(object, upload));
    }
    List<Upload> outdated = at.uploads().stream().filter(u -> !uploads.containsValue(u)).toList();
    if (!outdated.isEmpty()) {
      return restart(
          outdated,
          new UfsException(
              Kind.REFUSED, "Another program keeps changing " + bucket.uriOf(step.path())));
    }
    if (objects.isEmpty()) {
      return new UfsStep.Result(true, at.text(), 0, 0, 0);
    }
    List<ObjectStatus> small = objects.stream().takeWhile(object -> !isLarge(object)).toList();
    if (!small.isEmpty()) {
      return copySmall(page, small, threads);
    }
    if (!uploads.containsKey(objects.get(0))) {
      return beginUploads(objects, threads);
    }
    List<ObjectStatus> ready =
        objects.stream()
            .takeWhile(
                object -> uploads.containsKey(object) && uploads.get(object).hasAllParts(object))
            .toList();
    return ready.isEmpty() ? continueUploads() : completeUploads(page, ready, threads);
  }

  private UfsStep.Result copySmall(
      ObjectRange.Page page, List<ObjectStatus> small, RequestThreads threads) {
    boolean checked = bucket.options().conditionsHold() || SharedPage.of(step, from).isPresent();
    Set<String> taken =
        checked && !step.repeated() && step.replaced() == null
            ? Set.of()
            : to.find(small.stream().map(from::name).toList(), deadline).keySet();
    MarkersFirst<ObjectStatus> copies = new MarkersFirst<>(bucket.mayBeDirectoryTree());
    for (int i = 0; i < small.size(); i++) {
      ObjectStatus object = small.get(i);
      boolean hasKeysBelow =
          i + 1 < small.size() && small.get(i + 1).key().startsWith(object.key());
      copies.add(
          object.key(),
          () -> {
            Optional<Copy> copy =
                taken.contains(from.name(object))
                    ? stillToDo(object, deadline)
                    : Optional.of(copyOf(object));
            if (copy.isPresent()) {
              checkTimeFor(object);
              if (!copyWhole(copy.get(), hasKeysBelow, deadline)) {
                unstamped.add(object);
              }
            }
            return object;
          });
    }
    List<ObjectStatus> copied = threads.first(copies.requests(), step.proceed());
    return verified(page, copied, copied.stream().mapToLong(ObjectStatus::size).sum());
  }

  private Copy copyOf(ObjectStatus object) {
    return new Copy(object, to.prefix() + from.name(object), null, at.renameId());
  }

  private boolean fits(Upload upload, ObjectStatus object) {
    return upload.partBytes() > 0
        && upload.etag().equals(object.etag())
        && upload.key().equals(copyOf(object).key());
  }

  private boolean isLarge(ObjectStatus object) {
    return uploads.containsKey(object)
        || (at.file() && object.size() > 0)
        || copier.method().needsSteps(object.size(), deadline);
  }

  /** A copy that has waited for a thread for long could arrive after the step has ended. */
  private void checkTimeFor(ObjectStatus object) {
    if (CopyMethod.timeFor(object.size()).toMillis() > deadline.remainingMillis()) {
      throw new UfsException(
          Kind.UNAVAILABLE, "The store is too busy to copy " + bucket.uri(object.key()) + " now");
    }
  }

  /**
   * Checks the destination of an object. Returns empty if its copy is already there.
   *
   * @throws UfsException EXISTS if another writer's object is there
   */
  private Optional<Copy> stillToDo(ObjectStatus object, StoreDeadline until) {
    Copy copy = copyOf(object);
    StampedObject there = StampedObject.read(bucket, copy.key(), until).orElse(null);
    if (there == null) {
      return Optional.of(copy);
    }
    if (object.isRealDirectory() && there.status().isRealDirectory()) {
      return Optional.empty();
    }
    CopyProof proof = CopyProof.of(Rename.at(at), object, there.asEvidence(bucket.options()));
    if (proof.isMade()) {
      checkAdopted(copy, there, until);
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
    if (proof.isOurs()) {
      // The original was overwritten after an earlier attempt had copied it.
      return Optional.of(copy.replacing(there.status()));
    }
    throw new UfsException(
        Kind.EXISTS,
        "Another program has written " + bucket.uri(copy.key()) + " during the rename");
  }

  /** Returns whether the copy certainly has its stamp. */
  private boolean copyWhole(Copy copy, boolean hasKeysBelow, StoreDeadline until) {
    try {
      if (copy.source().isRealDirectory()) {
        bucket.create(copy.key(), copy.stamp(), until);
        return true;
      }
      StampedObject original = copier.original(copy, until);
      if (hasKeysBelow && original.isOwnMarker()) {
        implied.add(copy.source());
        return true;
      }
      ObjectHeaders headers = copier.headers(copy, original);
      copier.copyWhole(copy, headers, until);
      checkAttributes(copy, headers, until);
      return headers.hasStamp() && bucket.options().stampsHold();
    } catch (UfsException e) {
      if (!hasArrived(copy, e, until)) {
        throw S3Errors.retryableIfDisputed(e);
      }
      return true;
    }
  }

  private void checkAttributes(Copy copy, ObjectHeaders headers, StoreDeadline until) {
    if (copier.mayLoseAttributes(headers)) {
      StampedObject.read(bucket, copy.key(), until)
          .ifPresent(there -> copier.checkAttributes(copy.source(), headers, there, until));
    }
  }

  /** The attempt that made this copy may have ended before it checked it. AWS loses nothing. */
  private void checkAdopted(Copy copy, StampedObject there, StoreDeadline until) {
    if (!bucket.options().aws()) {
      StampedObject.read(bucket, copy.source().key(), until)
          .filter(original -> original.status().hasContentOf(copy.source()))
          .map(original -> ObjectHeaders.of(original.head(), copy.stamp()))
          .ifPresent(headers -> copier.checkAttributes(copy.source(), headers, there, until));
    }
  }

  /** A request that was sent twice is refused because of the copy that it has made itself. */
  private boolean hasArrived(Copy copy, UfsException failure, StoreDeadline until) {
    try {
      return (S3Errors.isDisputed(failure) || S3Errors.isTaken(failure) || S3Errors.isGone(failure))
          && stillToDo(copy.source(), until).isEmpty();
    } catch (UfsException e) {
      throw failure.inFlight() ? failure : e;
    }
  }

  /** Looks ahead, so that objects of a few parts each are copied concurrently too. */
  private UfsStep.Result beginUploads(List<ObjectStatus> objects, RequestThreads threads) {
    Map<ObjectStatus, Upload> begun = new ConcurrentHashMap<>();
    List<Callable<Upload>> requests = new ArrayList<>();
    long parts = 0;
    for (ObjectStatus object :
        objects.stream().filter(this::isLarge).limit(BackgroundCopies.MAX_REQUESTS).toList()) {
      if (parts < MAX_WAITING_PARTS && !uploads.containsKey(object)) {
        requests.add(() -> begun.put(object, begin(object)));
      }
      parts += 1 + object.size() / copier.method().partBytes(object.size());
    }
    try {
      threads.first(requests, step.proceed());
    } catch (UfsException e) {
      begun.values().forEach(copier::abort);
      throw S3Errors.retryableIfDisputed(e);
    }
    uploads.putAll(begun);
    return unfinished(at, 0);
  }

  private Upload begin(ObjectStatus object) {
    return stillToDo(object, deadline)
        .map(copy -> copier.begin(copy, at.file(), deadline))
        .orElseGet(() -> Upload.whole(copyOf(object)).withParts(List.of(STAMPED)));
  }

  private UfsStep.Result continueUploads() {
    List<ObjectStatus> sources = List.copyOf(uploads.keySet());
    List<Progress> results =
        copier
            .background()
            .advance(sources.stream().map(this::workOf).toList(), step.proceed(), deadline);
    Map<Upload, UfsException> lost = new LinkedHashMap<>();
    long bytes = 0;
    for (int i = 0; i < sources.size(); i++) {
      ObjectStatus source = sources.get(i);
      Upload upload = results.get(i).upload();
      bytes += upload.copiedBytes(source) - uploads.get(source).copiedBytes(source);
      uploads.put(source, upload);
      UfsException failure = results.get(i).failure().orElse(null);
      if (failure == null) {
        continue;
      }
      if (upload.isWhole()) {
        throw failure;
      } else if (upload.parts().isEmpty() && copier.method().fallsBack(source, failure)) {
        copier.abort(upload);
        uploads.put(source, copier.announceWhole(copyOf(source)));
      } else {
        lost.put(upload, reasonToRestart(failure));
      }
    }
    return lost.isEmpty() ? unfinished(at, bytes) : restart(lost);
  }

  private Work workOf(ObjectStatus source) {
    Upload upload = uploads.get(source);
    return upload.isWhole()
        ? new Work(upload, 1, number -> copyInBackground(source, upload))
        : copier.partsOf(source, upload);
  }

  /**
   * Sends the CopyObject of a large object, unless an earlier one may still arrive. Only the step's
   * own time is covered by the leader's lease, so it does not send the request after that either.
   */
  private Optional<String> copyInBackground(ObjectStatus source, Upload upload) {
    if (deadline.expired()) {
      return Optional.empty();
    }
    StoreDeadline until = copier.method().deadlineFor(source.size());
    boolean mayArrive = copier.background().mayArriveLate(upload);
    Optional<Copy> copy = stillToDo(source, until);
    if (copy.isEmpty()) {
      return Optional.of(STAMPED);
    }
    if (mayArrive || deadline.expired()) {
      return Optional.empty();
    }
    try {
      return Optional.of(copyWhole(copy.get(), false, until) ? STAMPED : UNSTAMPED);
    } catch (UfsException e) {
      if (S3Errors.isUnanswered(e)) {
        copier.background().mayArriveFor(upload, CopyMethod.timeFor(source.size()));
      }
      throw e;
    }
  }

  private UfsStep.Result completeUploads(
      ObjectRange.Page page, List<ObjectStatus> ready, RequestThreads threads) {
    Map<Upload, UfsException> lost = new ConcurrentHashMap<>();
    List<Callable<ObjectStatus>> requests = new ArrayList<>();
    for (ObjectStatus object : ready) {
      Upload upload = uploads.get(object);
      requests.add(() -> {
        if (!upload.isWhole()) {
          complete(object, upload).ifPresent(failure -> lost.put(upload, failure));
        } else if (upload.parts().contains(UNSTAMPED)) {
          unstamped.add(object);
        }
        return object;
      });
    }
    List<ObjectStatus> completed = threads.first(requests, step.proceed());
    return lost.isEmpty() ? verified(page, completed, 0) : restart(lost);
  }

  /** Returns the reason if the copy must start again. */
  private Optional<UfsException> complete(ObjectStatus object, Upload upload) {
    Copy copy = stillToDo(object, deadline).orElse(null);
    if (copy == null) {
      copier.abort(upload);
      return Optional.empty();
    }
    try {
      ObjectHeaders headers = copier.headers(copy, deadline);
      copier.complete(copy, upload, deadline);
      checkAttributes(copy, headers, deadline);
      return Optional.empty();
    } catch (UfsException e) {
      return hasArrived(copy, e, deadline) ? Optional.empty() : Optional.of(reasonToRestart(e));
    }
  }

  /** Throws the failure of a multipart request, unless a new upload may succeed. */
  private static UfsException reasonToRestart(UfsException failure) {
    if (S3Errors.isDisputed(failure)
        || S3Errors.isInvalidPart(failure)
        || failure.kind() == Kind.UNSUPPORTED) {
      return S3Errors.retryableIfDisputed(failure);
    }
    throw failure;
  }

  private UfsStep.Result restart(Map<Upload, UfsException> causes) {
    List<Upload> lost = uploads.values().stream().filter(causes::containsKey).toList();
    return restart(lost, causes.get(lost.get(0)));
  }

  /** Drops uploads, so that a later step begins them again. */
  private UfsStep.Result restart(List<Upload> lost, UfsException cause) {
    // An upload that looks ahead is begun only once before its turn.
    boolean first = lost.stream().anyMatch(upload -> upload.id().equals(at.uploads().get(0).id()));
    if (first && at.restarts() >= MAX_RESTARTS) {
      throw cause;
    }
    if (!copier.abandon(lost, at.renameId(), deadline)) {
      return new UfsStep.Result(false, at.text(), 0, 0, 0);
    }
    uploads.values().removeAll(lost);
    return unfinished(first ? at.restarted() : at, 0);
  }

  private UfsStep.Result unfinished(StepPosition next, long bytes) {
    return new UfsStep.Result(false, withUploads(next).text(), 0, bytes, 0);
  }

  private StepPosition withUploads(StepPosition next) {
    return next.withUploads(
        uploads.values().stream()
            .sorted((one, other) -> NamespacePath.compareNames(one.key(), other.key()))
            .toList());
  }

  /** Checks that the destination lists each copy with its size, and advances the position. */
  private UfsStep.Result verified(ObjectRange.Page page, List<ObjectStatus> copied, long bytes) {
    boolean finished = page.last() && copied.size() == page.objects().size();
    Optional<ObjectRange.Page> all =
        finished && at.after() == null && !at.file()
            ? Optional.of(to.firstPage(deadline)).filter(ObjectRange.Page::last)
            : Optional.empty();
    Map<String, ObjectStatus> copies =
        copied.isEmpty()
            ? Map.of()
            : all.map(to::byName)
                .orElseGet(() -> to.find(copied.stream().map(from::name).toList(), deadline));
    StepPosition next = at.withGroups(at.groups().with(copied));
    for (ObjectStatus object : copied) {
      String name = from.name(object);
      ObjectStatus copy = copies.get(name);
      if (copy == null
          ? !implied.contains(object)
          : copy.size() != object.size() && !object.isMarker()) {
        throw new UfsException(
            Kind.REFUSED, "The copy of " + object.key() + " is missing or has changed");
      }
      if (unstamped.contains(object) && !object.hasContentOf(copy)) {
        next = next.withCopied(object);
      }
      next = next.withAfter(name);
    }
    copied.stream()
        .map(uploads::remove)
        .filter(Objects::nonNull)
        .forEach(copier.background()::forget);
    UfsStep.Responses responses =
        all.isPresent() ? new SharedPage(to, all.get()) : UfsStep.Responses.NONE;
    return new UfsStep.Result(
        finished, withUploads(next).text(), copied.size(), bytes, 0, responses);
  }
}
