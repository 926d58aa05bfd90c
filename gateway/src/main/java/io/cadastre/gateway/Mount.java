package io.cadastre.gateway;

import io.cadastre.core.api.proto.MountEntry;
import io.cadastre.core.bucket.AwsHosts;
import java.net.URI;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A mounted bucket or prefix.
 *
 * @param prefix empty, or ends with a slash
 */
record Mount(MountEntry entry, String bucket, String prefix) {
  private static final Pattern STORE_URI =
      Pattern.compile("s3a?://([A-Za-z0-9._-]+)(?:/(.*))?", Pattern.DOTALL);

  /** Returns empty for a mount of another kind of store. */
  static Optional<Mount> of(MountEntry entry) {
    Matcher uri = STORE_URI.matcher(entry.getStoreUri());
    if (!uri.matches()) {
      return Optional.empty();
    }
    String path = Objects.requireNonNullElse(uri.group(2), "");
    return Optional.of(
        new Mount(entry, uri.group(1), path.isEmpty() || path.endsWith("/") ? path : path + "/"));
  }

  /** Whether the masters reach the bucket at this {@linkplain Endpoint#name endpoint}. */
  boolean isAt(String endpoint) {
    String place =
        entry.getStorePlace().startsWith("s3:") ? entry.getStorePlace() : entry.getRootIdentity();
    Predicate<String> names = service -> place.startsWith("s3:" + service + ":" + bucket + "/");
    return names.test(AwsHosts.S3)
        ? endpoint.equals(mistakenService().orElse(AwsHosts.S3))
        : names.test(endpoint);
  }

  /** The service of a mount that has AWS as its place only because it is not migrated yet. */
  private Optional<String> mistakenService() {
    try {
      return option("s3.endpoint")
          .map(URI::create)
          .filter(url -> url.getHost() != null && AwsHosts.wasMistakenForS3(url))
          .map(AwsHosts::serviceName);
    } catch (IllegalArgumentException notUrl) {
      return Optional.empty();
    }
  }

  Optional<String> option(String name) {
    return entry.getOptionsList().stream()
        .filter(option -> option.getName().equals(name))
        .map(option -> option.getValue().strip())
        .findFirst();
  }

  String relative(String key) {
    return key.substring(prefix.length());
  }

  @Override
  public String toString() {
    return "s3://" + bucket + "/" + prefix;
  }
}
