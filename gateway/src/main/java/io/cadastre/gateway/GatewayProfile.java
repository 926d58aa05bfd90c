package io.cadastre.gateway;

import io.cadastre.core.bucket.AwsProfiles;
import java.util.Map;
import software.amazon.awssdk.profiles.ProfileFileLocation;

/** The AWS profile of the gateway's host, which supplies what the settings omit. Stateless. */
final class GatewayProfile {
  private GatewayProfile() {}

  static String name(Map<String, String> environment) {
    return environment.getOrDefault("AWS_PROFILE", "default");
  }

  static AwsProfiles read() {
    return AwsProfiles.read(
        ProfileFileLocation.credentialsFilePath(), ProfileFileLocation.configurationFilePath());
  }
}
