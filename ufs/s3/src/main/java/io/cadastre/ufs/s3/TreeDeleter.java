package io.cadastre.ufs.s3;

import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import io.cadastre.ufs.spi.UfsStep;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * One step that deletes up to a page of a directory's objects. The directory's marker goes last: if
 * nothing is left at the path, no request of the delete is still to come, and what is created there
 * afterwards is safe. For one call.
 */
final class TreeDeleter {
  private final S3Bucket bucket;
  private final UfsStep step;
  private final StoreDeadline deadline;
  private boolean sent;
  private long deleted;

  TreeDeleter(S3Bucket bucket, UfsStep step, StoreDeadline deadline) {
    this.bucket = bucket;
    this.step = step;
    this.deadline = deadline;
  }

  /**
   * Deletes the directory's objects, and first an object that has the directory's name.
   *
   * @throws UfsException UNKNOWN if this step may have deleted something
   */
  UfsStep.Result deleteAll(S3Lookup lookup) {
    StepPosition at = StepPosition.of(step);
    try {
      if (step.position().isEmpty()
          && lookup.isFileToo(step.path(), deadline)
          && !delete(List.of(bucket.keyOf(step.path())))) {
        return new UfsStep.Result(false, "", 0, 0, 0);
      }
      return delete(ObjectRange.of(bucket, step.path(), at), UnaryOperator.identity());
    } catch (UfsException e) {
      throw sent ? afterChange(e) : e.beforeChange();
    }
  }

  /**
   * Deletes some objects of a range's first page.
   *
   * @param choice selects them from a page that is not empty
   */
  UfsStep.Result delete(ObjectRange range, UnaryOperator<List<ObjectStatus>> choice) {
    ObjectRange.Page page = range.firstPage(deadline);
    List<ObjectStatus> objects = page.objects();
    StepPosition at = range.at();
    int kept = 0;
    if (!objects.isEmpty()) {
      List<String> chosen = choice.apply(objects).stream().map(ObjectStatus::key).toList();
      List<String> keys = chosen.stream().filter(key -> !key.equals(range.prefix())).toList();
      if (!delete(keys)) {
        return new UfsStep.Result(false, at.text(), deleted, 0, 0);
      }
      kept = objects.size() - chosen.size();
      at = keys.size() < chosen.size() ? at.withMarker() : at;
      at = at.withAfter(range.name(objects.get(objects.size() - 1)));
    }
    boolean finished = page.last() && (!at.marked() || delete(List.of(range.prefix())));
    return new UfsStep.Result(finished, at.text(), deleted, 0, kept);
  }

  /** Returns false if the step was over before all keys were deleted. */
  private boolean delete(List<String> keys) {
    if (keys.isEmpty()) {
      return true;
    }
    sent = true;
    int count = bucket.deleteAll(keys, step.proceed(), deadline);
    deleted += count;
    return count == keys.size();
  }

  private UfsException afterChange(UfsException failure) {
    if (deleted == 0 && failure.kind().changedNothing() && !S3Errors.isDisputed(failure)) {
      return failure;
    }
    return new UfsException(
        Kind.UNKNOWN,
        "Deleted only part of " + bucket.uriOf(step.path()) + ": " + failure.getMessage(),
        failure.retryable() || S3Errors.isDisputed(failure),
        failure);
  }
}
