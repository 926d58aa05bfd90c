package io.cadastre.ufs.s3;

import io.cadastre.core.error.MetadataException;
import io.cadastre.core.mount.MountOption;
import io.cadastre.ufs.spi.UfsSettings;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The queue to which a bucket sends its notifications, by the options of a mount. Immutable.
 *
 * @param url of the queue, without user information: it is shown
 * @param endpoint to which requests go
 * @param region empty for the {@link HostRegion}
 */
public record QueueOptions(String url, URI endpoint, Optional<String> region) {
  static final String QUEUE = "s3.events.queue";
  static final String ENDPOINT = "s3.events.endpoint";
  static final String REGION = "s3.events.region";

  static final Set<String> KNOWN = Set.of(QUEUE, ENDPOINT, REGION);

  private static final String EXPECTED =
      "expected the URL or ARN of an SQS queue, such as"
          + " https://sqs.eu-central-1.amazonaws.com/123456789012/bucket-events";

  private static final Pattern ARN =
      Pattern.compile(
          "arn:(aws[a-z-]*):sqs:([a-z0-9-]+):([0-9]{12}):([A-Za-z0-9_-]{1,80}(?:\\.fifo)?)");

  /** Has the region as a label: also the hosts for FIPS, for IPv6 and of VPC endpoints. */
  private static final Pattern AWS_HOST =
      Pattern.compile(
          "(?:.*\\.)?(?:sqs-)?([a-z]{2,4}(?:-[a-z]+)+-[0-9]+)\\.(?:.*\\.)?"
              + "(?:amazonaws\\.com(?:\\.cn)?|api\\.aws|amazonwebservices\\.com\\.cn)");

  /** The legacy host of us-east-1. */
  private static final String LEGACY_HOST = "queue.amazonaws.com";

  /**
   * Reads and checks them; empty if no queue is named.
   *
   * @throws MetadataException INVALID_ARGUMENT, naming the option
   */
  static Optional<QueueOptions> of(UfsSettings settings) {
    Optional<String> named = settings.option(QUEUE).map(String::strip);
    if (named.isEmpty()) {
      for (String other : Set.of(ENDPOINT, REGION)) {
        if (settings.option(other).isPresent()) {
          throw MetadataException.invalid("option " + other, "also requires " + QUEUE);
        }
      }
      return Optional.empty();
    }
    URI queue = queue(named.get());
    Matcher aws = AWS_HOST.matcher(queue.getHost());
    Optional<String> region =
        settings
            .option(REGION)
            .map(text -> S3Options.region(REGION, text))
            .or(() -> aws.matches() ? Optional.of(aws.group(1)) : Optional.empty())
            .or(() -> Optional.of("us-east-1").filter(east -> queue.getHost().equals(LEGACY_HOST)))
            .or(() -> settings.option(S3Options.REGION));
    URI endpoint =
        settings
            .option(ENDPOINT)
            .map(text -> S3Options.endpoint(ENDPOINT, text))
            .orElseGet(() -> queue.resolve("/"));
    return Optional.of(new QueueOptions(queue.toString(), endpoint, region));
  }

  private static URI queue(String text) {
    if (text.startsWith("arn:minio:")) {
      throw MetadataException.invalid(
          "option " + QUEUE,
          "MinIO has no SQS queue; use its webhook, which "
              + MountOption.WEBHOOK_SECRET
              + " enables");
    }
    Matcher arn = ARN.matcher(text);
    String url = text;
    if (arn.matches()) {
      String suffix =
          switch (arn.group(1)) {
            case "aws-cn" -> "com.cn";
            case "aws-eusc" -> "eu";
            default -> "com";
          };
      url =
          "https://sqs.%s.amazonaws.%s/%s/%s"
              .formatted(arn.group(2), suffix, arn.group(3), arn.group(4));
    }
    try {
      URI uri = new URI(url);
      boolean web = "http".equals(uri.getScheme()) || "https".equals(uri.getScheme());
      String path = uri.getPath() == null ? "" : uri.getPath();
      if (web
          && uri.getHost() != null
          && uri.getUserInfo() == null
          && uri.getRawQuery() == null
          && path.length() > 1) {
        return uri;
      }
    } catch (URISyntaxException e) {
      // Told below, as any other text that names no queue.
    }
    // One with user information is not echoed: it may hold a password.
    throw MetadataException.invalid(
        "option " + QUEUE, (text.indexOf('@') >= 0 ? "" : "'" + text + "': ") + EXPECTED);
  }
}
