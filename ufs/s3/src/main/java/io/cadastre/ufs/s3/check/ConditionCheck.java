package io.cadastre.ufs.s3.check;

import io.cadastre.ufs.s3.EndpointFeature;
import io.cadastre.ufs.s3.GoogleWrites;
import io.cadastre.ufs.s3.RequestStamp;
import io.cadastre.ufs.s3.S3Bucket;
import io.cadastre.ufs.s3.S3Errors;
import io.cadastre.ufs.s3.S3Options;
import io.cadastre.ufs.s3.S3Options.Conditions;
import io.cadastre.ufs.s3.StampedObject;
import io.cadastre.ufs.spi.Finding;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.model.MetadataDirective;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.S3Error;
import software.amazon.awssdk.utils.Md5Utils;

/**
 * Finds the right value of `s3.conditions`. It sends each condition that `on` relies on twice,
 * whatever the option says: the endpoint must refuse it if it is false, and accept it if it is
 * true.
 */
final class ConditionCheck {
  private static final String OTHER_ETAG = "\"0123456789abcdef0123456789abcdef\"";
  private static final String SOURCE = "conditions/source";

  private enum Condition {
    CREATE("If-None-Match on PutObject", true),
    COPY_TO_FREE("If-None-Match on CopyObject", true),
    COPY_OVER("If-Match on CopyObject", false),
    COMPLETE_FREE("If-None-Match on CompleteMultipartUpload", true),
    COMPLETE_OVER("If-Match on CompleteMultipartUpload", false),
    DELETE("If-Match on DeleteObject", true),
    DELETE_BATCH("ETag in DeleteObjects", false);

    private final String text;
    private final boolean sentByAuto;

    Condition(String text, boolean sentByAuto) {
      this.text = text;
      this.sentByAuto = sentByAuto;
    }

    boolean wantsFreeKey() {
      return text.startsWith("If-None-Match");
    }
  }

  private enum Outcome {
    ENFORCES,
    IGNORES,
    /** In a way that {@link EndpointFeature} recognizes. */
    LACKS,
    /** It refuses a request whose condition is true. */
    MISHANDLES
  }

  private final S3Bucket bucket;
  private final ScratchObjects scratch;
  private final StoreDeadline deadline;

  ConditionCheck(S3Bucket bucket, ScratchObjects scratch, StoreDeadline deadline) {
    this.bucket = bucket;
    this.scratch = scratch;
    this.deadline = deadline;
  }

  Finding run() {
    scratch.put(SOURCE, deadline);
    Map<Outcome, List<String>> seen = new EnumMap<>(Outcome.class);
    boolean autoFails = false;
    for (Condition condition : Condition.values()) {
      Outcome outcome = test(condition);
      seen.computeIfAbsent(outcome, unused -> new ArrayList<>()).add(condition.text);
      autoFails |= outcome == Outcome.MISHANDLES && condition.sentByAuto;
    }
    if (!keepsStamp()) {
      seen.computeIfAbsent(Outcome.IGNORES, unused -> new ArrayList<>())
          .add("new metadata in CopyObject");
    }
    List<String> enforced = Objects.requireNonNullElse(seen.remove(Outcome.ENFORCES), List.of());
    S3Options options = bucket.options();
    if (seen.isEmpty()) {
      String detail = "The endpoint enforces all conditions";
      return options.conditionsHold()
          ? Finding.ok(detail)
          : Finding.warning(detail + ", but the mount does not rely on them", set("on"));
    }
    List<String> parts = new ArrayList<>();
    seen.forEach((outcome, texts) ->
        parts.add(outcome.name().toLowerCase(Locale.ROOT) + " " + String.join(", ", texts)));
    String detail = "The endpoint " + String.join(", and ", parts);
    boolean off = options.conditions() == Conditions.OFF;
    // On AWS, auto means on.
    String right = autoFails || options.aws() ? "off" : "auto";
    if (options.conditionsHold() || (autoFails && !off)) {
      return Finding.failed(detail, set(right));
    }
    if (!enforced.contains(Condition.CREATE.text)) {
      return Finding.warning(
          detail + ". So " + GoogleWrites.LOSSES,
          "Let no other program write these paths, or make the mount read-only");
    }
    return off && right.equals("auto")
        ? Finding.warning(detail + ", but enforces the other conditions", set(right))
        : Finding.ok(
            detail + ", so " + S3Options.CONDITIONS + "=" + (off ? "off" : "auto") + " is right");
  }

  private static String set(String value) {
    return "Set " + S3Options.CONDITIONS + "=" + value;
  }

  private Outcome test(Condition condition) {
    String name = "conditions/" + condition.ordinal();
    String etag = scratch.put(name, deadline);
    try {
      if (isAccepted(condition, name, OTHER_ETAG)) {
        return Outcome.IGNORES;
      }
      return isAccepted(condition, condition.wantsFreeKey() ? name + "-free" : name, etag)
          ? Outcome.ENFORCES
          : Outcome.MISHANDLES;
    } catch (UfsException e) {
      if (e.kind() == Kind.UNSUPPORTED || S3Errors.isInvalidArgument(e)) {
        return Outcome.LACKS;
      }
      if (e.kind() == Kind.REFUSED) {
        return Outcome.MISHANDLES;
      }
      throw e;
    }
  }

  private boolean isAccepted(Condition condition, String name, String etag) {
    try {
      send(
          condition,
          name,
          condition.wantsFreeKey() ? "*" : null,
          condition.wantsFreeKey() ? null : etag);
      return true;
    } catch (UfsException e) {
      if (e.kind() != Kind.PRECONDITION) {
        throw e;
      }
      return false;
    }
  }

  private void send(Condition condition, String name, String ifNoneMatch, String ifMatch) {
    String key = scratch.key(name);
    switch (condition) {
      case CREATE ->
          bucket.write(
              "create",
              key,
              Map.of(),
              deadline,
              limits ->
                  bucket
                      .client()
                      .putObject(
                          put ->
                              put.bucket(bucket.name())
                                  .key(key)
                                  .ifNoneMatch(ifNoneMatch)
                                  .contentMD5(Md5Utils.md5AsBase64(new byte[0]))
                                  .overrideConfiguration(limits),
                          RequestBody.empty()));
      case COPY_TO_FREE, COPY_OVER -> copy(key, Map.of(), ifNoneMatch, ifMatch);
      case COMPLETE_FREE, COMPLETE_OVER ->
          scratch.complete(scratch.beginUpload(name, deadline), ifNoneMatch, ifMatch, deadline);
      case DELETE ->
          bucket.change(
              "delete",
              key,
              deadline,
              limits ->
                  bucket
                      .client()
                      .deleteObject(delete ->
                          delete
                              .bucket(bucket.name())
                              .key(key)
                              .ifMatch(ifMatch)
                              .overrideConfiguration(limits)));
      case DELETE_BATCH -> deleteBatch(key, ifMatch);
    }
  }

  private void copy(String key, Map<String, String> headers, String ifNoneMatch, String ifMatch) {
    bucket.write(
        "copy to",
        key,
        headers,
        deadline,
        limits ->
            bucket
                .client()
                .copyObject(copy ->
                    copy.sourceBucket(bucket.name())
                        .sourceKey(scratch.key(SOURCE))
                        .destinationBucket(bucket.name())
                        .destinationKey(key)
                        .metadataDirective(MetadataDirective.REPLACE)
                        .ifNoneMatch(ifNoneMatch)
                        .ifMatch(ifMatch)
                        .overrideConfiguration(limits)));
  }

  private void deleteBatch(String key, String etag) {
    ObjectIdentifier object = ObjectIdentifier.builder().key(key).eTag(etag).build();
    List<S3Error> errors =
        bucket
            .change(
                "delete",
                key,
                deadline,
                limits ->
                    bucket
                        .client()
                        .deleteObjects(batch ->
                            batch
                                .bucket(bucket.name())
                                .delete(delete -> delete.objects(object))
                                .overrideConfiguration(limits)))
            .errors();
    if (!errors.isEmpty()) {
      String code = errors.get(0).code();
      throw new UfsException(
          "PreconditionFailed".equals(code) ? Kind.PRECONDITION : Kind.REFUSED,
          "Cannot delete " + bucket.uri(key) + ": " + code);
    }
  }

  /** See {@link S3Options#stampsHold}. */
  private boolean keepsStamp() {
    String key = scratch.key("conditions/stamped");
    RequestStamp stamp = RequestStamp.next();
    copy(key, Map.of(RequestStamp.HEADER, stamp.value()), null, null);
    return StampedObject.read(bucket, key, deadline)
        .filter(copy -> copy.stamp().equals(stamp))
        .isPresent();
  }
}
