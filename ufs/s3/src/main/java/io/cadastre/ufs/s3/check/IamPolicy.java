package io.cadastre.ufs.s3.check;

import io.cadastre.core.json.Json;
import io.cadastre.ufs.s3.HostRegion;
import io.cadastre.ufs.s3.QueueOptions;
import io.cadastre.ufs.s3.S3Bucket;
import io.cadastre.ufs.s3.S3Options;
import io.cadastre.ufs.s3.check.S3Permission.Resource;
import io.cadastre.ufs.s3.request.Encryption;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import software.amazon.awssdk.regions.PartitionMetadata;
import software.amazon.awssdk.regions.Region;

/** Writes the least IAM policy for a mount, from {@link S3Permission}. Sends no request. */
public final class IamPolicy {
  private static final Pattern ALIAS =
      Pattern.compile("(?:arn:[^:]*:kms:([^:]*:[^:]*):)?(alias/.+)");

  private final S3Bucket bucket;
  private final Optional<QueueOptions> queue;
  private final S3Options options;
  private final String region;
  private final String partition;

  /**
   * @param condition null if there is none
   */
  private record Scope(String arn, Json condition) {}

  public IamPolicy(S3Bucket bucket, Optional<QueueOptions> queue) {
    this.bucket = bucket;
    this.queue = queue;
    this.options = bucket.options();
    this.region = options.region().orElseGet(() -> HostRegion.of(options));
    this.partition =
        options.hasAwsEndpoint() ? PartitionMetadata.of(Region.of(region)).id() : "aws";
  }

  public String text(boolean writable) {
    List<S3Permission> granted =
        S3Permission.of(options, writable, queue.isPresent()).stream()
            .filter(permission -> permission.need != S3Permission.Need.OBJECT_LOCK)
            // Other servers reject a policy with an action that they do not know.
            .filter(permission -> options.hasAwsEndpoint() || permission.action.startsWith("s3:"))
            // The key policy of the AWS managed key grants its use.
            .filter(permission -> permission.resource() != Resource.KEY || key() != null)
            .toList();
    List<Json> statements = new ArrayList<>();
    for (Resource resource : Resource.values()) {
      List<S3Permission> some = granted.stream().filter(p -> p.resource() == resource).toList();
      if (!some.isEmpty()) {
        statements.add(statement(some, scope(resource)));
      }
    }
    return Json.object()
        .put("Version", "2012-10-17")
        .put("Statement", statements)
        .toIndented(Json.ArrayLayout.ONE_PER_LINE);
  }

  private static Json statement(List<S3Permission> permissions, Scope scope) {
    Json statement =
        Json.object()
            .put("Effect", "Allow")
            .putAll("Action", permissions, permission -> permission.action)
            .put("Resource", scope.arn());
    return scope.condition() == null ? statement : statement.put("Condition", scope.condition());
  }

  private Scope scope(Resource resource) {
    String bucketArn = arn("s3:::" + bucket.name());
    // IAM reads these characters as wildcards and variables.
    String keys = bucket.directoryKey("").replaceAll("[*?$]", "\\${$0}") + "*";
    return switch (resource) {
      case PREFIX ->
          new Scope(
              bucketArn, keys.equals("*") ? null : condition("StringLike", "s3:prefix", keys));
      case OBJECTS -> new Scope(bucketArn + "/" + keys, null);
      case BUCKET -> new Scope(bucketArn, null);
      case KEY -> keyScope();
      case QUEUE -> queueScope(queue.orElseThrow());
    };
  }

  private String key() {
    return options.encryption().headers().get(Encryption.KEY_HEADER);
  }

  /** The options name no account, and without `s3.region` the bucket may be in any region. */
  private Scope keyScope() {
    String anyAccount = options.region().orElse("*") + ":*";
    Matcher alias = ALIAS.matcher(key());
    if (alias.matches()) {
      // The ARN of an alias grants nothing on its key.
      return new Scope(
          arn("kms:" + (alias.group(1) == null ? anyAccount : alias.group(1)) + ":key/*"),
          condition("ForAnyValue:StringEquals", "kms:ResourceAliases", alias.group(2)));
    }
    return new Scope(
        key().startsWith("arn:") ? key() : arn("kms:" + anyAccount + ":key/" + key()), null);
  }

  /** The path of a queue's URL is `/ACCOUNT/NAME`. */
  private Scope queueScope(QueueOptions events) {
    String path = URI.create(events.url()).getPath().replaceFirst("/$", "");
    return new Scope(arn("sqs:" + events.region().orElse(region) + path.replace('/', ':')), null);
  }

  private String arn(String rest) {
    return "arn:" + partition + ":" + rest;
  }

  private static Json condition(String operator, String key, String value) {
    return Json.object().put(operator, Map.of(key, value));
  }
}
