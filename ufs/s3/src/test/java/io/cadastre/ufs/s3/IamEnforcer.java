package io.cadastre.ufs.s3;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.cadastre.ufs.s3.MemoryBucket.Answer;
import io.cadastre.ufs.s3.MemoryBucket.Request;
import io.cadastre.ufs.s3.check.S3Permission;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Enforces an IAM policy in front of a {@link MemoryBucket}, with the actions that AWS documents
 * for each request. It also answers for SQS, Object Lock and annotations. It shares nothing with
 * {@link S3Permission}.
 */
final class IamEnforcer implements MemoryS3.Between {
  static final String KEY = "arn:aws:kms:eu-west-1:111122223333:key/1234";
  static final String QUEUE_PATH = "/111122223333/events";

  private static final String BUCKET = "arn:aws:s3:::" + S3Server.BUCKET;

  private final MemoryBucket bucket;
  private final JsonObject policy;
  private final boolean namesAction;

  private record Access(String action, String resource) {}

  /**
   * @param namesAction whether a denial names its action, as AWS does only within one organization
   */
  IamEnforcer(MemoryBucket bucket, JsonObject policy, boolean namesAction) {
    this.bucket = bucket;
    this.policy = policy;
    this.namesAction = namesAction;
  }

  /** Parses a policy, grants these further actions on its objects, and then revokes one. */
  static JsonObject edited(String text, List<String> added, String revoked) {
    JsonObject policy = JsonParser.parseString(text).getAsJsonObject();
    List<JsonElement> statements = policy.getAsJsonArray("Statement").asList();
    for (JsonElement statement : statements) {
      var actions = statement.getAsJsonObject().getAsJsonArray("Action");
      if (actions.toString().contains("\"s3:GetObject\"")) {
        added.forEach(actions::add);
      }
      actions.asList().removeIf(action -> action.getAsString().equals(revoked));
    }
    statements.removeIf(
        statement -> statement.getAsJsonObject().getAsJsonArray("Action").isEmpty());
    return policy;
  }

  @Override
  public Answer pass(Request request, Supplier<Answer> store) {
    for (Access access : needs(request)) {
      if (policy.getAsJsonArray("Statement").asList().stream()
          .noneMatch(statement -> allows(statement.getAsJsonObject(), access, request))) {
        String message =
            namesAction
                ? "User is not authorized to perform: " + access.action() + " on resource"
                : "Access Denied";
        return request.header("x-amz-target") != null
            ? Answer.of(
                400, "{\"__type\":\"AccessDeniedException\",\"message\":\"" + message + "\"}")
            : Answer.of(
                403, "<Error><Code>AccessDenied</Code><Message>" + message + "</Message></Error>");
      }
    }
    Map<String, String> query = request.query();
    if (request.header("x-amz-target") != null) {
      return Answer.of(200, "{}");
    }
    if (query.containsKey("object-lock")) {
      return Answer.of(
          200,
          "<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled></ObjectLockConfiguration>");
    }
    if (query.containsKey("retention") || query.containsKey("legal-hold")) {
      return request.changes()
          ? Answer.of(200, "")
          : Answer.error(404, "NoSuchObjectLockConfiguration");
    }
    if (query.containsKey("annotation")) {
      return Answer.of(
          200,
          request.changes() ? "<PutObjectAnnotationOutput/>" : "<ListObjectAnnotationsOutput/>");
    }
    return store.get();
  }

  private List<Access> needs(Request request) {
    String target = request.header("x-amz-target");
    if (target != null) {
      String queue =
          JsonParser.parseString(new String(request.body(), StandardCharsets.UTF_8))
              .getAsJsonObject()
              .get("QueueUrl")
              .getAsString();
      return List.of(
          new Access(
              target.replace("AmazonSQS.", "sqs:").replace("Batch", ""),
              queue.endsWith(QUEUE_PATH) ? "arn:aws:sqs:eu-west-1:111122223333:events" : queue));
    }
    String object = BUCKET + "/" + request.key();
    String verb = request.changes() ? "s3:Put" : "s3:Get";
    Map<String, String> query = request.query();
    if (query.containsKey("object-lock")) {
      return List.of(new Access("s3:GetBucketObjectLockConfiguration", BUCKET));
    }
    if (query.containsKey("retention") || query.containsKey("legal-hold")) {
      return List.of(
          new Access(
              verb + (query.containsKey("retention") ? "ObjectRetention" : "ObjectLegalHold"),
              object));
    }
    if (query.containsKey("annotation")) {
      return List.of(
          new Access(
              query.containsKey("annotationName")
                  ? verb + "ObjectAnnotation"
                  : "s3:ListObjectAnnotations",
              object));
    }
    List<Access> all = new ArrayList<>();
    switch (request.operation()) {
      case LIST_OBJECTS -> all.add(new Access("s3:ListBucket", BUCKET));
      case HEAD_OBJECT -> all.add(new Access("s3:GetObject", object));
      case GET_OBJECT -> read(request.key(), all);
      case GET_TAGS, PUT_TAGS -> all.add(new Access(verb + "ObjectTagging", object));
      case DELETE_OBJECT -> all.add(new Access("s3:DeleteObject", object));
      case DELETE_OBJECTS ->
          BucketWire.parse(request.body(), "Object")
              .forEach(
                  one -> all.add(new Access("s3:DeleteObject", BUCKET + "/" + one.get("Key"))));
      case ABORT_UPLOAD -> all.add(new Access("s3:AbortMultipartUpload", object));
      case PUT_OBJECT, COPY_OBJECT, CREATE_UPLOAD, UPLOAD_PART, COPY_PART, COMPLETE_UPLOAD ->
          write(request, object, all);
      default -> all.add(new Access("s3:" + request.operation(), object));
    }
    return all;
  }

  private void read(String key, List<Access> all) {
    all.add(new Access("s3:GetObject", BUCKET + "/" + key));
    bucket
        .object(key)
        .map(object -> object.attributes().headers().get(StoredAttributes.KMS_KEY))
        .ifPresent(kms -> all.add(new Access("kms:Decrypt", kms)));
  }

  private void write(Request request, String object, List<Access> all) {
    all.add(new Access("s3:PutObject", object));
    Map.of(
            "x-amz-acl", "s3:PutObjectAcl",
            "x-amz-tagging", "s3:PutObjectTagging",
            "x-amz-object-lock-mode", "s3:PutObjectRetention",
            "x-amz-object-lock-legal-hold", "s3:PutObjectLegalHold")
        .forEach((header, action) -> {
          if (request.header(header) != null) {
            all.add(new Access(action, object));
          }
        });
    if (request.header(StoredAttributes.KMS_KEY) != null) {
      all.add(new Access("kms:GenerateDataKey", request.header(StoredAttributes.KMS_KEY)));
    }
    if (request.header("x-amz-copy-source") != null) {
      read(request.sourceKey(), all);
    }
  }

  private static boolean allows(JsonObject statement, Access access, Request request) {
    JsonObject condition = statement.getAsJsonObject("Condition");
    return statement.getAsJsonArray("Action").asList().stream()
            .anyMatch(action -> action.getAsString().equals(access.action()))
        && isLike(access.resource(), statement.get("Resource"))
        && (condition == null
            || isLike(
                request.query().getOrDefault("prefix", ""),
                condition.getAsJsonObject("StringLike").get("s3:prefix")));
  }

  private static boolean isLike(String text, JsonElement pattern) {
    return text.matches("(?s)" + Pattern.quote(pattern.getAsString()).replace("*", "\\E.*\\Q"));
  }
}
