package io.cadastre.cli.local;

import io.cadastre.cli.base.CliFailure;
import io.cadastre.core.api.proto.MountEntry;
import io.cadastre.core.api.proto.MountOption;
import io.cadastre.core.config.ConfigKey;
import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.core.shell.ShellWords;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Derives the settings for a local gateway's store from the options of a mount. */
final class GatewayStore {
  private static final String ENDPOINT = "s3.endpoint";

  private static final Map<String, ConfigKey<?>> KEY_BY_OPTION =
      Map.of(
          ENDPOINT,
          ConfigKeys.GATEWAY_S3_ENDPOINT,
          "s3.region",
          ConfigKeys.GATEWAY_S3_REGION,
          "s3.path.style",
          ConfigKeys.GATEWAY_S3_PATH_STYLE,
          "s3.ca.file",
          ConfigKeys.GATEWAY_S3_CA_FILE);

  /** The gateway's settings that describe its store. */
  static final List<String> KEYS = KEY_BY_OPTION.values().stream().map(ConfigKey::name).toList();

  private final List<MountEntry> buckets;

  GatewayStore(List<MountEntry> mounts) {
    buckets = mounts.stream().filter(mount -> MountPoint.isS3(mount.getStoreUri())).toList();
  }

  /** The settings of the mount that the user has named. */
  Map<String, String> of(NamespacePath path) {
    return settings(
        buckets.stream()
            .filter(mount -> mount.getPath().equals(path.toString()))
            .findAny()
            .orElseThrow(() ->
                CliFailure.usage(
                    "--gateway-mount: no bucket is mounted at "
                        + path
                        + "; `cadastre fs mounts` lists the mounts")));
  }

  /**
   * The settings for a gateway without an endpoint. The gateway signs its requests with the user's
   * credentials, so only an endpoint on this machine is taken without consent. With a mount on AWS,
   * the gateway stays there.
   */
  Map<String, String> ofOnlyEndpoint(Consumer<String> notes) {
    Set<String> endpoints =
        buckets.stream().map(GatewayStore::endpoint).collect(Collectors.toSet());
    if (endpoints.isEmpty() || endpoints.contains("")) {
      return Map.of();
    }
    MountEntry first = buckets.get(0);
    if (endpoints.size() == 1 && isLoopback(endpoint(first))) {
      notes.accept("The gateway uses the endpoint of " + first.getPath() + ", " + endpoint(first));
      return settings(first);
    }
    notes.accept(
        "The gateway uses AWS, but no bucket is mounted from there. To let it send your credentials to "
            + endpoint(first)
            + ", add --gateway-mount "
            + ShellWords.quote(first.getPath()));
    return Map.of();
  }

  private static boolean isLoopback(String endpoint) {
    return String.valueOf(URI.create(endpoint).getHost())
        .matches("(?i)localhost|127(\\.[0-9]{1,3}){3}|\\[::1]");
  }

  private static String endpoint(MountEntry mount) {
    return settings(mount)
        .getOrDefault(ConfigKeys.GATEWAY_S3_ENDPOINT.name(), "")
        .replaceAll("/+$", "");
  }

  private static Map<String, String> settings(MountEntry mount) {
    Map<String, String> settings = new TreeMap<>();
    for (MountOption option : mount.getOptionsList()) {
      if (KEY_BY_OPTION.containsKey(option.getName())) {
        settings.put(KEY_BY_OPTION.get(option.getName()).name(), option.getValue().strip());
      }
    }
    return settings;
  }
}
