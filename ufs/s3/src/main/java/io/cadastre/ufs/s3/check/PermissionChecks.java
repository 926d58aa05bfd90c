package io.cadastre.ufs.s3.check;

import io.cadastre.ufs.objects.ObjectStatus;
import io.cadastre.ufs.s3.ObjectAttachments;
import io.cadastre.ufs.s3.QueueOptions;
import io.cadastre.ufs.s3.S3Bucket;
import io.cadastre.ufs.s3.S3Clients;
import io.cadastre.ufs.s3.S3Errors;
import io.cadastre.ufs.spi.CheckRun;
import io.cadastre.ufs.spi.Finding;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ObjectLockEnabled;
import software.amazon.awssdk.services.s3.model.ObjectLockLegalHoldStatus;
import software.amazon.awssdk.services.s3.model.ObjectLockRetention;
import software.amazon.awssdk.services.s3.model.Tag;
import software.amazon.awssdk.services.sqs.SqsClient;
import software.amazon.awssdk.services.sqs.model.DeleteMessageBatchRequestEntry;
import software.amazon.awssdk.services.sqs.model.QueueAttributeName;

/**
 * Tries each {@link S3Permission} with a request that needs it. Reads go to an existing object, and
 * changes to {@link ScratchObjects}. No request sets a retention or a legal hold, or hides or
 * deletes a message.
 */
final class PermissionChecks {
  private static final Finding ALLOWED = Finding.ok("Allowed");
  private static final Finding NO_SAMPLE =
      Finding.skipped("The first page of keys has no object to read");
  private static final String NAME = "cadastre-check";
  private static final Set<S3Permission> FOR_CHANGES =
      EnumSet.of(S3Permission.GET, S3Permission.ABORT, S3Permission.GET_TAGS, S3Permission.DECRYPT);

  private final S3Bucket bucket;
  private final S3Client s3;
  private final Optional<QueueOptions> queue;
  private final ScratchObjects scratch;
  private final CheckRun run;
  private final List<S3Permission> needed;
  private final Set<S3Permission> missing = EnumSet.noneOf(S3Permission.class);

  /** The key of an object to read; null if there is none yet. */
  private String sample;

  /** Whether the endpoint has kept the test annotation. */
  private boolean annotated;

  /** Whether receiving a message is known not to move it to a dead-letter queue. */
  private boolean mayReceive;

  /** A request about one object. */
  private interface Request extends BiConsumer<String, AwsRequestOverrideConfiguration> {}

  /**
   * @param sample the key of an existing object
   */
  PermissionChecks(
      S3Bucket bucket,
      Optional<QueueOptions> queue,
      ScratchObjects scratch,
      CheckRun run,
      Optional<String> sample) {
    this.bucket = bucket;
    this.s3 = bucket.client();
    this.queue = queue;
    this.scratch = scratch;
    this.run = run;
    this.sample = sample.orElse(null);
    this.needed = S3Permission.of(bucket.options(), run.request().writable(), queue.isPresent());
  }

  List<S3Permission> needed() {
    return needed;
  }

  /** Call it in the order of {@link #needed}, after a listing has succeeded. */
  Finding check(S3Permission permission, StoreDeadline deadline) {
    Finding finding = judge(permission, deadline);
    if (finding.status() == Finding.Status.FAILED) {
      missing.add(permission);
    }
    return finding;
  }

  /** Why changes cannot be checked, because they would only repeat a denial. */
  Optional<Finding> obstacleToChanges() {
    return missing.stream().filter(FOR_CHANGES::contains).findFirst().map(PermissionChecks::needs);
  }

  private static Finding needs(S3Permission permission) {
    return Finding.skipped("Needs " + permission.action);
  }

  private Finding judge(S3Permission permission, StoreDeadline deadline) {
    try {
      return probe(permission, deadline);
    } catch (UfsException e) {
      if (e.kind() == Kind.DENIED) {
        Finding denied = denied(permission, e);
        // The mount itself does not need this one.
        return permission == S3Permission.GET_LOCK && !run.request().testWrites()
            ? Finding.warning(denied.detail(), denied.remedy())
            : denied;
      }
      // An object may have vanished, and a server may lack the feature.
      return e.retryable() || permission.need == S3Permission.Need.EVENTS
          ? Finding.failed(e)
          : Finding.skipped(e.getMessage());
    }
  }

  /** AWS usually names the action that it has denied, which may be another one. */
  static Finding denied(S3Permission tried, UfsException failure) {
    S3Permission missing = named(failure).orElse(tried);
    return Finding.failed(
        failure.getMessage(), "Grant " + missing.action + ", which is needed for " + missing.use);
  }

  private static Optional<S3Permission> named(UfsException failure) {
    String text = failure.getCause() instanceof AwsServiceException e ? e.getMessage() : "";
    return Arrays.stream(S3Permission.values())
        .filter(permission -> text.matches("(?s).*perform: " + permission.action + "\\b.*"))
        .findFirst();
  }

  private Finding probe(S3Permission permission, StoreDeadline deadline) {
    String name = bucket.name();
    return switch (permission) {
      case LIST -> ALLOWED;
      case GET -> lookUp(deadline);
      case PUT, PUT_ACL, DATA_KEY -> firstWrite(permission, deadline);
      case DELETE -> firstDelete(deadline);
      case ABORT -> scratch.obstacle(deadline).orElseGet(() -> abort(deadline));
      case GET_TAGS -> attachments(object -> new ObjectAttachments(bucket).tags(object, deadline));
      case LIST_ANNOTATIONS ->
          attachments(object -> new ObjectAttachments(bucket).hasAnnotations(object, deadline));
      case PUT_TAGS -> onNewObject("tag", "tags", deadline, this::tag);
      case GET_LOCK ->
          Finding.ok(hasLock(deadline) ? "Allowed; the bucket has Object Lock" : "Allowed");
      case GET_RETENTION, GET_HOLD, PUT_RETENTION, PUT_HOLD -> lock(permission, deadline);
      case PUT_ANNOTATION, GET_ANNOTATION -> annotations(permission, deadline);
      case DECRYPT ->
          missing.contains(S3Permission.GET)
              ? needs(S3Permission.GET)
              : onNewObject(
                  "read",
                  "encrypted",
                  deadline,
                  (key, limits) ->
                      s3.getObjectAsBytes(
                          get -> get.bucket(name).key(key).overrideConfiguration(limits)));
      case QUEUE_ATTRIBUTES -> onQueue(deadline, this::readAttributes);
      case RECEIVE ->
          mayReceive
              ? onQueue(deadline, this::receive)
              : Finding.skipped("A redrive policy could move a received message to another queue");
      case DELETE_MESSAGE ->
          run.request().testWrites()
              ? onQueue(deadline, this::deleteNoMessage)
              : CheckRun.needsTestWrites();
    };
  }

  private Finding lookUp(StoreDeadline deadline) {
    if (sample == null && scratch.obstacle(deadline).isEmpty()) {
      scratch.put("sample", deadline);
      sample = scratch.key("sample");
    }
    Finding found =
        read(
            "read",
            deadline,
            (key, limits) ->
                s3.headObject(
                    head -> head.bucket(bucket.name()).key(key).overrideConfiguration(limits)));
    if (found.status() != Finding.Status.OK) {
      return found;
    }
    try {
      bucket.head(bucket.keyOf(CheckRun.SCRATCH_PREFIX + UUID.randomUUID()), deadline);
      return found;
    } catch (UfsException e) {
      if (e.kind() != Kind.DENIED) {
        throw e;
      }
      return Finding.failed(
          "The store denies the lookup of a missing key, instead of reporting it as absent",
          "Grant s3:ListBucket without a condition on s3:prefix");
    }
  }

  private Finding read(String action, StoreDeadline deadline, Request request) {
    return sample == null ? NO_SAMPLE : send(action, sample, deadline, request);
  }

  /** Sends a rename's own request, which must not be refused for any reason. */
  private Finding attachments(Consumer<ObjectStatus> request) {
    if (sample == null) {
      return NO_SAMPLE;
    }
    try {
      request.accept(new ObjectStatus(sample, 0, "", null, ""));
      return ALLOWED;
    } catch (UfsException e) {
      if (e.kind() != Kind.REFUSED) {
        throw e;
      }
      return Finding.failed(
          e.getMessage(), "Move objects above 5 GiB with another tool, and report the fault");
    }
  }

  private Finding onNewObject(String action, String name, StoreDeadline deadline, Request request) {
    return scratch
        .obstacle(deadline)
        .orElseGet(() -> {
          scratch.put(name, deadline);
          return send(action, scratch.key(name), deadline, request);
        });
  }

  private Finding send(String action, String key, StoreDeadline deadline, Request request) {
    return bucket.send(
        action,
        key,
        false,
        deadline,
        limits -> {
          request.accept(key, limits);
          return ALLOWED;
        });
  }

  /** One request needs all three permissions. */
  private Finding firstWrite(S3Permission permission, StoreDeadline deadline) {
    Optional<Finding> obstacle = scratch.obstacle(deadline);
    Optional<UfsException> failure = scratch.failure(S3Permission.PUT);
    if (failure.isEmpty()) {
      return scratch.wrote() ? ALLOWED : obstacle.orElseThrow();
    }
    Optional<S3Permission> named = named(failure.get());
    if (permission != named.filter(needed::contains).orElse(S3Permission.PUT)) {
      return obstacle.orElseThrow();
    }
    if (failure.get().kind() != Kind.DENIED) {
      return Finding.failed(failure.get());
    }
    // The product's own message adds remedies that would repeat this one.
    UfsException denial =
        failure.get().getCause() instanceof AwsServiceException e
            ? S3Errors.failed(Kind.DENIED, "create", bucket.uri(scratch.key("first")), e)
            : failure.get();
    if (named.filter(action -> action != S3Permission.PUT).isPresent()) {
      return denied(permission, denial);
    }
    return Finding.failed(
        denial.getMessage(),
        List.of(S3Permission.PUT, S3Permission.PUT_ACL, S3Permission.DATA_KEY).stream()
                .filter(suspect -> needed.contains(suspect) && named.orElse(suspect) == suspect)
                .map(suspect -> suspect.action)
                .collect(Collectors.joining(" and ", "Grant ", ""))
            + ". If the bucket's policy requires encryption or an ACL, set s3.encryption or s3.acl to match");
  }

  private Finding firstDelete(StoreDeadline deadline) {
    Optional<Finding> obstacle = scratch.obstacle(deadline);
    return scratch
        .failure(S3Permission.DELETE)
        .map(e -> e.kind() == Kind.DENIED ? denied(S3Permission.DELETE, e) : Finding.failed(e))
        .orElse(obstacle.orElse(ALLOWED));
  }

  private Finding abort(StoreDeadline deadline) {
    String upload = scratch.beginUpload("aborted", deadline);
    try {
      scratch.abort(upload, deadline);
      return ALLOWED;
    } catch (UfsException e) {
      if (!e.retryable()) {
        // As an object, it can be deleted.
        scratch.complete(upload, null, null, deadline);
      }
      throw e;
    }
  }

  private void tag(String key, AwsRequestOverrideConfiguration limits) {
    Tag tag = Tag.builder().key(NAME).value("test").build();
    s3.putObjectTagging(put ->
        put.bucket(bucket.name())
            .key(key)
            .tagging(tags -> tags.tagSet(tag))
            .overrideConfiguration(limits));
  }

  private boolean hasLock(StoreDeadline deadline) {
    return scratch.lock(deadline).objectLockEnabled() == ObjectLockEnabled.ENABLED;
  }

  private Finding lock(S3Permission permission, StoreDeadline deadline) {
    try {
      if (!hasLock(deadline)) {
        return Finding.skipped("Not needed, because the bucket has no Object Lock");
      }
    } catch (UfsException e) {
      return Finding.skipped("Cannot tell whether the bucket has Object Lock");
    }
    String name = bucket.name();
    try {
      return switch (permission) {
        case GET_RETENTION ->
            read(
                "read the retention of",
                deadline,
                (key, limits) ->
                    s3.getObjectRetention(
                        get -> get.bucket(name).key(key).overrideConfiguration(limits)));
        case GET_HOLD ->
            read(
                "read the legal hold of",
                deadline,
                (key, limits) ->
                    s3.getObjectLegalHold(
                        get -> get.bucket(name).key(key).overrideConfiguration(limits)));
        case PUT_RETENTION ->
            onNewObject(
                "clear the retention of",
                "retention",
                deadline,
                (key, limits) ->
                    s3.putObjectRetention(put ->
                        put.bucket(name)
                            .key(key)
                            .retention(ObjectLockRetention.builder().build())
                            .overrideConfiguration(limits)));
        default ->
            onNewObject(
                "clear the legal hold of",
                "hold",
                deadline,
                (key, limits) ->
                    s3.putObjectLegalHold(put ->
                        put.bucket(name)
                            .key(key)
                            .legalHold(hold -> hold.status(ObjectLockLegalHoldStatus.OFF))
                            .overrideConfiguration(limits)));
      };
    } catch (UfsException e) {
      if (S3Errors.code(e).equals("NoSuchObjectLockConfiguration")) {
        // The object is not locked.
        return ALLOWED;
      }
      throw e;
    }
  }

  private Finding annotations(S3Permission permission, StoreDeadline deadline) {
    String name = bucket.name();
    if (permission == S3Permission.PUT_ANNOTATION) {
      Finding put =
          onNewObject(
              "annotate",
              "annotated",
              deadline,
              (key, limits) ->
                  s3.putObjectAnnotation(
                      add ->
                          add.bucket(name)
                              .key(key)
                              .annotationName(NAME)
                              .overrideConfiguration(limits),
                      RequestBody.fromString("test")));
      annotated = put.status() == Finding.Status.OK;
      return put;
    }
    return annotated
        ? send(
            "read an annotation of",
            scratch.key("annotated"),
            deadline,
            (key, limits) ->
                s3.getObjectAnnotationAsBytes(get ->
                    get.bucket(name).key(key).annotationName(NAME).overrideConfiguration(limits)))
        : scratch.obstacle(deadline).orElse(Finding.skipped("No annotation could be written"));
  }

  private Finding onQueue(
      StoreDeadline deadline, BiConsumer<SqsClient, AwsRequestOverrideConfiguration> request) {
    deadline.check();
    try (SqsClient client = S3Clients.queue(bucket.options(), queue.orElseThrow())) {
      request.accept(
          client,
          AwsRequestOverrideConfiguration.builder()
              .apiCallTimeout(Duration.ofMillis(Math.max(1, deadline.remainingMillis())))
              .build());
      return ALLOWED;
    } catch (SdkException e) {
      // SQS also denies with the status 400.
      boolean denied =
          e instanceof AwsServiceException refusal
              && S3Errors.code(refusal).startsWith("AccessDenied");
      throw S3Errors.failed(denied ? Kind.DENIED : S3Errors.kindOf(e), "use the queue", url(), e);
    }
  }

  private String url() {
    return queue.orElseThrow().url();
  }

  private void readAttributes(SqsClient client, AwsRequestOverrideConfiguration limits) {
    mayReceive =
        client
            .getQueueAttributes(get ->
                get.queueUrl(url())
                    .attributeNames(QueueAttributeName.REDRIVE_POLICY)
                    .overrideConfiguration(limits))
            .attributes()
            .getOrDefault(QueueAttributeName.REDRIVE_POLICY, "")
            .isEmpty();
  }

  /** With a visibility timeout of 0, a received message stays visible to the leader. */
  private void receive(SqsClient client, AwsRequestOverrideConfiguration limits) {
    client.receiveMessage(receive ->
        receive
            .queueUrl(url())
            .maxNumberOfMessages(1)
            .visibilityTimeout(0)
            .waitTimeSeconds(0)
            .overrideConfiguration(limits));
  }

  /** SQS reports an invalid receipt in a successful response. */
  private void deleteNoMessage(SqsClient client, AwsRequestOverrideConfiguration limits) {
    DeleteMessageBatchRequestEntry entry =
        DeleteMessageBatchRequestEntry.builder().id("0").receiptHandle(NAME).build();
    client.deleteMessageBatch(
        delete -> delete.queueUrl(url()).entries(entry).overrideConfiguration(limits));
  }
}
