package io.cadastre.gateway;

import io.cadastre.core.bucket.AwsHosts;
import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.config.Configuration;
import io.cadastre.core.error.MetadataException;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The one S3 service that a gateway contacts. No request and no mount can name another.
 *
 * @param custom empty for AWS
 * @param pathStyle whether the bucket is in the path of a custom endpoint
 * @param reportedRegions by bucket, where the store has corrected the default region
 */
record Endpoint(
    Optional<URI> custom,
    boolean pathStyle,
    String defaultRegion,
    Map<String, String> reportedRegions) {
  private static final Pattern REGION = Pattern.compile("[A-Za-z0-9_-]+");
  private static final Pattern AWS_REGION = Pattern.compile("[a-z]{2}(-[a-z]+)+-[0-9]+");

  static Endpoint of(Configuration configuration, Map<String, String> environment) {
    Optional<URI> custom =
        Optional.of(configuration.get(ConfigKeys.GATEWAY_S3_ENDPOINT))
            .filter(text -> !text.isBlank())
            .or(() -> GatewayProfile.read().endpoint(GatewayProfile.name(environment), environment))
            .map(Endpoint::parse);
    if (custom.isEmpty()) {
      GatewayProfile.read().require(GatewayProfile.name(environment));
    }
    String region = configuration.get(ConfigKeys.GATEWAY_S3_REGION);
    if (!isRegion(custom, region)) {
      throw MetadataException.invalid(
          ConfigKeys.GATEWAY_S3_REGION.name(),
          "'" + region + "'; expected a region such as eu-central-1");
    }
    // The region of a host in AWS says nothing about a store that only the gateway's settings name.
    boolean elsewhere =
        !configuration.get(ConfigKeys.GATEWAY_S3_ENDPOINT).isBlank()
            && !AwsHosts.isS3(custom.orElseThrow());
    if (!configuration.isSet(ConfigKeys.GATEWAY_S3_REGION) && !elsewhere) {
      region = hostRegion(environment).filter(name -> isRegion(custom, name)).orElse(region);
    }
    return new Endpoint(
        custom,
        configuration.get(ConfigKeys.GATEWAY_S3_PATH_STYLE),
        region,
        new ConcurrentHashMap<>());
  }

  /** As on the masters. */
  private static Optional<String> hostRegion(Map<String, String> environment) {
    return Optional.ofNullable(environment.get("AWS_REGION"))
        .filter(region -> !region.isBlank())
        .or(() -> GatewayProfile.read().property(GatewayProfile.name(environment), "region"))
        .or(() -> Optional.ofNullable(environment.get("AWS_DEFAULT_REGION")))
        .map(String::strip);
  }

  /** A region of AWS becomes a part of a host name. */
  private static boolean isRegion(Optional<URI> custom, String text) {
    return (custom.isPresent() ? REGION : AWS_REGION).matcher(text).matches();
  }

  private static URI parse(String text) {
    Matcher url = Pattern.compile("(?i)(https?)(://[^/@?#]+)/*").matcher(text.strip());
    try {
      if (url.matches()) {
        URI uri =
            new URI(url.group(1).toLowerCase(Locale.ROOT) + url.group(2)).parseServerAuthority();
        if (uri.getPort() <= 65_535) {
          return uri;
        }
      }
    } catch (URISyntaxException e) {
      throw MetadataException.invalid(ConfigKeys.GATEWAY_S3_ENDPOINT.name(), e.getMessage());
    }
    throw MetadataException.invalid(
        ConfigKeys.GATEWAY_S3_ENDPOINT.name(),
        "expected a URL without a path or credentials, such as https://minio.example:9000");
  }

  /** The service's name in the identity of a mount. */
  String name() {
    return custom.map(AwsHosts::serviceName).orElse(AwsHosts.S3);
  }

  boolean isAws() {
    return custom.map(AwsHosts::isS3).orElse(true);
  }

  String region(Mount mount) {
    return mount
        .option("s3.region")
        .filter(region -> isRegion(custom, region))
        .orElseGet(() -> reportedRegions.getOrDefault(mount.bucket(), defaultRegion));
  }

  /** Remembers the region that the store reports. Returns whether the mount will now use it. */
  boolean adoptRegion(Mount mount, String reported) {
    if (isRegion(custom, reported)) {
      reportedRegions.put(mount.bucket(), reported);
    }
    return region(mount).equals(reported);
  }

  /** The URL to which a slash and a key are appended. */
  URI bucketUrl(Mount mount) {
    String region = region(mount);
    URI service =
        custom.orElseGet(() ->
            URI.create(
                "https://s3."
                    + region
                    + ".amazonaws.com"
                    + (region.startsWith("cn-") ? ".cn" : "")));
    // A wildcard certificate does not cover a bucket name with dots.
    return (custom.isEmpty() || !pathStyle) && mount.bucket().matches("[a-z0-9][a-z0-9-]*[a-z0-9]")
        ? URI.create(service.getScheme() + "://" + mount.bucket() + "." + service.getAuthority())
        : URI.create(service + "/" + mount.bucket());
  }
}
