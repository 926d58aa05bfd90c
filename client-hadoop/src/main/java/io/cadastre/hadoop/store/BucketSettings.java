package io.cadastre.hadoop.store;

import io.cadastre.hadoop.config.Settings;
import java.io.IOException;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.util.VersionInfo;

/**
 * Completes the settings of s3a with the endpoint, region and addressing style of a bucket's mount.
 * The engine's credentials go to that endpoint, so this needs the user's consent. Outside AWS, it
 * also makes s3a keep directory markers. Thread-safe.
 */
public final class BucketSettings {
  private static final String ENDPOINT = "endpoint";
  private static final String REGION = "endpoint.region";
  private static final String PATH_STYLE = "path.style.access";
  private static final String MARKERS = "directory.marker.retention";
  private static final String KEEP = "keep";
  private static final String AWS = "aws";

  /** A root's identity, {@code s3:HOST:BUCKET/PREFIX}. A very long one has another form. */
  private static final Pattern IDENTITY = Pattern.compile("s3:([^/]+):[^:/]+/");

  /** Spark 3 sets the endpoint to AWS if the user has set none. */
  private static final Pattern DEFAULT_SOURCE =
      Pattern.compile(".*-default\\.xml|Set by Spark to default values");

  private final Configuration engine;
  private final boolean agreed;
  private final Mounts.Source cluster;
  private final Map<String, Optional<Configuration>> byBucket = new ConcurrentHashMap<>();

  public BucketSettings(Configuration engine, boolean agreed, Mounts.Source cluster) {
    this.engine = engine;
    this.agreed = agreed;
    this.cluster = cluster;
  }

  /** The configuration for a bucket; empty if the engine's own applies. */
  Optional<Configuration> of(String bucket) throws IOException {
    if (!byBucket.containsKey(bucket)) {
      byBucket.putIfAbsent(bucket, keepingMarkers(bucket, find(bucket)));
    }
    return byBucket.get(bucket);
  }

  /**
   * After each write, s3a before Hadoop 3.4 deletes the markers of all parents with one
   * DeleteObjects. Ozone then deletes those directories with all their contents.
   */
  private Optional<Configuration> keepingMarkers(String bucket, Optional<Configuration> found)
      throws IOException {
    String key = "fs.s3a.bucket." + bucket + "." + MARKERS;
    String byDefault = keepsMarkersByDefault(VersionInfo.getVersion()) ? KEEP : "delete";
    if (engine.getTrimmed(key, engine.getTrimmed("fs.s3a." + MARKERS, byDefault)).equals(KEEP)
        || cluster.mounts().ofBucket(bucket).stream().allMatch(mount -> host(mount).equals(AWS))) {
      return found;
    }
    Configuration keeping = found.orElseGet(() -> new Configuration(engine));
    keeping.set(key, KEEP);
    return Optional.of(keeping);
  }

  /** Vendors' builds of earlier versions have the setting too, and a shaded one may not tell. */
  static boolean keepsMarkersByDefault(String hadoopVersion) {
    return hadoopVersion.matches("(3\\.([4-9]|\\d{2,})|[4-9])\\..*");
  }

  private Optional<Configuration> find(String bucket) throws IOException {
    boolean hasEndpoint = isSet(bucket, ENDPOINT);
    if (hasEndpoint && !agreed) {
      return Optional.empty();
    }
    List<Map<?, ?>> mounts = cluster.mounts().ofBucket(bucket);
    if (mounts.isEmpty()) {
      return Optional.empty();
    }
    Set<String> hosts =
        mounts.stream().map(BucketSettings::host).collect(Collectors.toCollection(TreeSet::new));
    String mounted = "The bucket " + bucket + " is mounted from " + String.join(" and ", hosts);
    if (!agreed) {
      if (!hosts.contains(AWS)) {
        throw new IOException(
            mounted
                + ", but fs.s3a.endpoint is not set, so s3a would use AWS. Set it, or "
                + Settings.S3_FROM_MOUNT
                + "=true");
      }
      return Optional.empty();
    }
    Map<?, ?> mount =
        Collections.min(
            mounts,
            Comparator.comparing((Map<?, ?> one) -> option(one, "s3.endpoint").isEmpty())
                .thenComparing(one -> option(one, "s3.region").isEmpty()));
    if (!hasEndpoint && hosts.size() > 1) {
      throw new IOException(mounted + ". Choose one with fs.s3a.bucket." + bucket + ".endpoint");
    }
    if (!hasEndpoint && !hosts.contains(AWS) && option(mount, "s3.endpoint").isEmpty()) {
      throw new IOException(
          mounted
              + ", but its mount does not name that endpoint. Add the option s3.endpoint with `cadastre fs update-mount`, or set fs.s3a.endpoint");
    }
    return completed(bucket, mount);
  }

  private Optional<Configuration> completed(String bucket, Map<?, ?> mount) {
    boolean custom = !host(mount).equals(AWS);
    String region = option(mount, "s3.region");
    String style = option(mount, "s3.path.style");
    Map<String, String> taken = new HashMap<>();
    taken.put(ENDPOINT, option(mount, "s3.endpoint").replaceAll("/+$", ""));
    // Outside AWS, these two defaults of the masters differ from those of s3a.
    taken.put(
        REGION, region.isEmpty() && custom && !isSet(bucket, ENDPOINT) ? "us-east-1" : region);
    taken.put(PATH_STYLE, style.isEmpty() && custom ? "true" : style);
    taken
        .entrySet()
        .removeIf(setting -> setting.getValue().isEmpty() || isSet(bucket, setting.getKey()));
    if (taken.isEmpty()) {
      return Optional.empty();
    }
    Configuration completed = new Configuration(engine);
    if (!isSet(bucket, ENDPOINT)) {
      // Spark's default endpoint does not work with every region.
      completed.unset("fs.s3a." + ENDPOINT);
    }
    taken.forEach((key, value) -> completed.set("fs.s3a." + key, value, Settings.S3_FROM_MOUNT));
    return Optional.of(completed);
  }

  /** Whether the user has set a key of s3a, for this bucket or for all. */
  private boolean isSet(String bucket, String key) {
    return isSet("fs.s3a.bucket." + bucket + "." + key) || isSet("fs.s3a." + key);
  }

  private boolean isSet(String key) {
    String[] sources = engine.getPropertySources(key);
    return !engine.getTrimmed(key, "").isEmpty()
        && (sources == null
            || sources.length == 0
            || !DEFAULT_SOURCE.matcher(sources[0]).matches());
  }

  /** The host and port at which the masters reach the bucket, also if no option names them. */
  private static String host(Map<?, ?> mount) {
    Matcher identity = IDENTITY.matcher(String.valueOf(mount.get("rootIdentity")));
    if (identity.lookingAt()) {
      return identity.group(1);
    }
    String endpoint = option(mount, "s3.endpoint");
    return endpoint.isEmpty() ? AWS : endpoint.replaceAll("^.*://|/+$", "");
  }

  private static String option(Map<?, ?> mount, String name) {
    Object value = ((Map<?, ?>) mount.get("options")).get(name);
    return value == null ? "" : value.toString().trim();
  }
}
