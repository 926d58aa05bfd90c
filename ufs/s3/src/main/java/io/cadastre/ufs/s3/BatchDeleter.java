package io.cadastre.ufs.s3;

import io.cadastre.core.bucket.ListQuery;
import io.cadastre.ufs.objects.ObjectStatus;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import software.amazon.awssdk.services.s3.model.DeleteObjectsResponse;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.S3Error;

/**
 * Deletes up to 1,000 objects, with one request if the endpoint and the keys allow it.
 *
 * <p>A {@linkplain ObjectStatus#isRealDirectory real directory} is never in a batch, where Ozone
 * would delete it with all its contents. Its own request follows the batch, and removes it only if
 * it is empty. Thread-safe.
 */
final class BatchDeleter {
  private final S3Bucket bucket;
  private final EndpointFeature batches = new EndpointFeature(true);
  private final EndpointFeature conditions;

  BatchDeleter(S3Bucket bucket) {
    this.bucket = bucket;
    this.conditions = new EndpointFeature(bucket.options().conditionsHold());
  }

  /**
   * Deletes objects. A key that fails in the batch gets its own request, with the usual retries.
   *
   * @param conditional whether an object that has been overwritten since it was listed must stay
   * @param proceed asked before each request
   * @return how many were deleted. After a refusal, the caller keeps this progress, lists the rest
   *     again, and gets the error from the next call
   * @throws UfsException as {@link S3Bucket#change}
   */
  int delete(
      List<ObjectStatus> objects,
      boolean conditional,
      BooleanSupplier proceed,
      StoreDeadline deadline) {
    List<ObjectStatus> batch = objects.stream().filter(BatchDeleter::fitsInBatch).toList();
    List<ObjectStatus> rest = objects;
    Map<String, String> errors = new HashMap<>();
    if (batch.size() > 1 && proceed.getAsBoolean()) {
      rest =
          batches.use(
              () -> {
                deleteBatch(batch, conditional, deadline)
                    .forEach(error -> errors.put(error.key(), error.code()));
                List<ObjectStatus> left =
                    objects.stream()
                        .filter(o -> errors.containsKey(o.key()) || !fitsInBatch(o))
                        .toList();
                // If an error names an unknown key, any object may be left.
                return left.size() == errors.size() + objects.size() - batch.size()
                    ? left
                    : objects;
              },
              () -> objects);
    }
    int deleted = objects.size() - rest.size();
    try {
      for (ObjectStatus object : rest) {
        String error = errors.get(object.key());
        if ("AccessDenied".equals(error)) {
          throw failed(Kind.DENIED, object, error);
        }
        if (!proceed.getAsBoolean()) {
          if (error != null) {
            throw failed(Kind.UNAVAILABLE, object, error);
          }
          break;
        }
        deleteOne(object, conditional, deadline);
        deleted++;
      }
    } catch (UfsException e) {
      if (deleted == 0 || e.inFlight()) {
        throw e;
      }
    }
    return deleted;
  }

  /**
   * Deletes the listed versions of all these objects.
   *
   * @throws UfsException UNKNOWN if it may have deleted some
   */
  void deleteAll(List<ObjectStatus> objects, StoreDeadline deadline) {
    for (int start = 0; start < objects.size(); start += ListQuery.PAGE_KEYS) {
      List<ObjectStatus> batch =
          objects.subList(start, Math.min(objects.size(), start + ListQuery.PAGE_KEYS));
      try {
        if (delete(batch, true, () -> true, deadline) < batch.size()) {
          throw new UfsException(Kind.UNAVAILABLE, "The store has refused some keys")
              .afterChange(
                  "Deleted only some of the files from " + bucket.uri(batch.get(0).key()) + " on");
        }
      } catch (UfsException e) {
        throw start > 0 || S3Errors.isDisputed(e)
            ? S3Errors.retryableIfDisputed(e).afterChange(e.getMessage())
            : e;
      }
    }
  }

  private UfsException failed(Kind kind, ObjectStatus object, String code) {
    return new UfsException(kind, "Cannot delete " + bucket.uri(object.key()) + ": " + code);
  }

  private void deleteOne(ObjectStatus object, boolean conditional, StoreDeadline deadline) {
    try {
      bucket.delete(object.key(), conditional ? object.condition() : null, deadline);
    } catch (UfsException e) {
      if (!S3Errors.isGone(e)) {
        throw e;
      }
    }
  }

  private List<S3Error> deleteBatch(
      List<ObjectStatus> objects, boolean conditional, StoreDeadline deadline) {
    return conditional
        ? conditions.use(() -> send(objects, true, deadline), () -> send(objects, false, deadline))
        : send(objects, false, deadline);
  }

  private List<S3Error> send(
      List<ObjectStatus> objects, boolean conditional, StoreDeadline deadline) {
    List<ObjectIdentifier> keys =
        objects.stream()
            .map(o ->
                ObjectIdentifier.builder()
                    .key(o.key())
                    .eTag(conditional ? o.condition() : null)
                    .build())
            .toList();
    DeleteObjectsResponse response =
        bucket.change(
            "delete",
            objects.get(0).key(),
            deadline,
            limits ->
                bucket
                    .client()
                    .deleteObjects(request ->
                        request
                            .bucket(bucket.name())
                            .delete(delete -> delete.objects(keys).quiet(true))
                            .overrideConfiguration(limits)));
    return response.errors().stream().filter(error -> !"NoSuchKey".equals(error.code())).toList();
  }

  private static boolean fitsInBatch(ObjectStatus object) {
    return !object.isRealDirectory() && fitsInXml(object.key());
  }

  /** XML 1.0 cannot represent most control characters. */
  private static boolean fitsInXml(String key) {
    return key.codePoints()
        .allMatch(c ->
            (c >= ' ' && c <= '\ud7ff')
                || (c >= '\ue000' && c <= '\ufffd')
                || c >= Character.MIN_SUPPLEMENTARY_CODE_POINT
                || c == '\t'
                || c == '\n'
                || c == '\r');
  }
}
