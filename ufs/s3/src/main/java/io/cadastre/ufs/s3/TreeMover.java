package io.cadastre.ufs.s3;

import io.cadastre.ufs.objects.ObjectLookup;
import io.cadastre.ufs.objects.ObjectStatus;
import io.cadastre.ufs.objects.RequestThreads;
import io.cadastre.ufs.s3.CopyProof.Head;
import io.cadastre.ufs.s3.CopyProof.Listed;
import io.cadastre.ufs.s3.CopyProof.Maker;
import io.cadastre.ufs.s3.CopyProof.Rename;
import io.cadastre.ufs.s3.TreeDeleter.Verdict;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsStep;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;

/**
 * The steps that rename a directory, or a file that is too large for one deadline. All objects are
 * copied and verified before the first one is deleted, so one side is always complete. A step holds
 * at most a page of keys.
 *
 * <p>A file is deleted only with a {@link CopyProof}. Directories have further rules:
 *
 * <ul>
 *   <li>An original marker goes if the destination has a marker. An empty one also goes if the
 *       destination has its directory.
 *   <li>A real directory keeps no stamp. It goes if it is empty, and the other side has it too.
 * </ul>
 *
 * <p>Thread-safe.
 */
final class TreeMover {
  /** A step spends at most this fraction of its deadline on reading stamps. */
  private static final int PROOFS_PER_DEADLINE = 8;

  private final S3Bucket bucket;
  private final ObjectCopier copier;
  private final BatchDeleter batches;
  private final RequestThreads threads;

  TreeMover(S3Bucket bucket, ObjectCopier copier, BatchDeleter batches, RequestThreads threads) {
    this.bucket = bucket;
    this.copier = copier;
    this.batches = batches;
    this.threads = threads;
  }

  UfsStep.Result copy(UfsStep step, StoreDeadline deadline) {
    return new CopyStep(bucket, copier, step, deadline).run(threads);
  }

  /** Deletes the next originals or the next copies, as the step's action says. */
  UfsStep.Result delete(UfsStep step, StoreDeadline deadline) {
    StepPosition at = StepPosition.of(step);
    if (!copier.abandon(at.uploads(), at.renameId(), deadline)) {
      return new UfsStep.Result(false, step.position(), 0, 0, 0);
    }
    at = at.withUploads(List.of());
    boolean originals = step.action() == UfsStep.Action.DELETE_ORIGINALS;
    ObjectRange doomed = ObjectRange.of(bucket, originals ? step.path() : step.destination(), at);
    ObjectRange other = ObjectRange.of(bucket, originals ? step.destination() : step.path(), at);
    return new TreeDeleter(bucket, batches, step, deadline)
        .delete(
            doomed, doomed.firstPage(deadline), page -> judge(step, page, doomed, other, deadline));
  }

  private List<Verdict> judge(
      UfsStep step,
      List<ObjectStatus> page,
      ObjectRange doomed,
      ObjectRange other,
      StoreDeadline deadline) {
    Map<String, ObjectStatus> others =
        SharedPage.of(step, other)
            .map(other::byName)
            .orElseGet(() -> other.find(page.stream().map(doomed::name).toList(), deadline));
    NavigableSet<String> names = new TreeSet<>(others.keySet());
    Set<ObjectStatus> copied = doomed.at().groups().among(page);
    List<Callable<Verdict>> proofs = new ArrayList<>();
    for (ObjectStatus object : page) {
      ObjectStatus counterpart = others.get(doomed.name(object));
      if (step.action() != UfsStep.Action.DELETE_ORIGINALS) {
        proofs.add(() -> judgeCopy(step, counterpart, object, doomed.at(), deadline));
      } else if (counterpart == null && object.isMarker() && object.size() == 0) {
        proofs.add(() -> judgeMarker(doomed.name(object), names, other, deadline));
      } else {
        boolean ours = copied.contains(object);
        proofs.add(() ->
            hasCopy(object, counterpart, ours, doomed.at(), deadline)
                ? Verdict.DELETE
                : Verdict.KEEP);
      }
    }
    StoreDeadline end = StoreDeadline.afterMillis(deadline.remainingMillis() / PROOFS_PER_DEADLINE);
    return threads.first(proofs, () -> !end.expired());
  }

  /** Judges a marker without a copy. The copies below it may belong to a later page. */
  private Verdict judgeMarker(
      String name, NavigableSet<String> copies, ObjectRange destination, StoreDeadline deadline) {
    String next = copies.ceiling(name);
    try {
      return (next != null && next.startsWith(name))
              || new ObjectLookup(bucket).hasKeyWith(destination.prefix() + name, deadline)
          ? Verdict.DELETE
          : Verdict.KEEP;
    } catch (UfsException e) {
      throw e.beforeChange();
    }
  }

  /**
   * @param copied whether this rename is known to have copied this version of the original
   */
  private boolean hasCopy(
      ObjectStatus original,
      ObjectStatus copy,
      boolean copied,
      StepPosition at,
      StoreDeadline deadline) {
    if (copy == null) {
      return false;
    }
    Rename rename = Rename.at(at);
    if (original.isMarker()
        || CopyProof.of(rename, original, new Listed(copy, copied, at.copied()))
            .replacesOriginal()) {
      return true;
    }
    Head now = head(copy, deadline);
    if (now == null) {
      return false;
    }
    if (CopyProof.of(rename, original, now).replacesOriginal()) {
      return true;
    }
    return now.mayBeStampedByRename()
        && StampedObject.read(bucket, original.key(), deadline)
            .map(now::withOriginal)
            .filter(both -> CopyProof.of(rename, original, both).replacesOriginal())
            .isPresent();
  }

  private Verdict judgeCopy(
      UfsStep step,
      ObjectStatus original,
      ObjectStatus copy,
      StepPosition at,
      StoreDeadline deadline) {
    if (copy.isRealDirectory()) {
      boolean replaced =
          step.replaced() != null && copy.key().equals(bucket.directoryKey(step.destination()));
      return original == null || replaced ? Verdict.FOREIGN : Verdict.DELETE;
    }
    Head now = head(copy, deadline);
    if (now == null) {
      return Verdict.FOREIGN;
    }
    CopyProof proof = CopyProof.of(Rename.at(at), original, now);
    // Deleting a replacement would not bring the old contents back.
    boolean replacement = at.file() && step.replaced() != null;
    if (proof.allowsUndo() && !replacement) {
      return Verdict.DELETE;
    }
    return proof.maker() == Maker.OTHER ? Verdict.FOREIGN : Verdict.KEEP;
  }

  /** Returns null if the object no longer exists. */
  private Head head(ObjectStatus copy, StoreDeadline deadline) {
    return StampedObject.read(bucket, copy.key(), deadline)
        .map(now -> now.asEvidence(bucket.options()))
        .orElse(null);
  }
}
