package io.cadastre.ufs.s3;

import io.cadastre.core.bucket.AwsProfiles;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.file.ParsedFiles;
import io.cadastre.core.time.TimeSource;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import software.amazon.awssdk.core.client.config.ClientOverrideConfiguration;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.profiles.ProfileFileLocation;
import software.amazon.awssdk.profiles.ProfileFileSystemSetting;

/**
 * The AWS profile from which a client takes its credentials, endpoint, region and CA file: that of
 * `s3.profile`, or else the host's. It follows changes of the files. Methods fail as {@link
 * AwsProfiles#read}. Thread-safe.
 */
final class HostProfile {
  private record Parsed(AwsProfiles profiles, ProfileFile forSdk) {}

  private final String name;
  private final ParsedFiles<Parsed> files;

  HostProfile(S3Options options) {
    name =
        options.credentials() instanceof S3Options.Credentials.Profile named
            ? named.name()
            : hostName();
    Path credentials = ProfileFileLocation.credentialsFilePath();
    Path configuration = ProfileFileLocation.configurationFilePath();
    files =
        new ParsedFiles<>(
            List.of(credentials, configuration),
            () -> parse(AwsProfiles.read(credentials, configuration)),
            TimeSource.system());
  }

  private static Parsed parse(AwsProfiles profiles) {
    ProfileFile.Builder file = ProfileFile.builder().type(ProfileFile.Type.CREDENTIALS);
    return new Parsed(profiles, file.content(profiles.asCredentialsFile()).build());
  }

  private static String hostName() {
    return ProfileFileSystemSetting.AWS_PROFILE.getStringValueOrThrow();
  }

  ProfileFile file() {
    return files.get().forSdk();
  }

  /** The profile's name in {@link #file}. */
  String sdkName() {
    return AwsProfiles.sdkName(name);
  }

  /** See {@link AwsProfiles#require}. */
  void require() {
    files.get().profiles().require(name);
  }

  /**
   * The SDK assumes the role of every profile at the STS endpoint of the host's profile.
   *
   * @throws MetadataException INVALID_ARGUMENT if this profile has a role and another endpoint
   */
  void requireOwnSts() {
    AwsProfiles profiles = files.get().profiles();
    Optional<String> own = profiles.stsEndpoint(name, System.getenv());
    if (profiles.property(name, "role_arn").isPresent()
        && !own.equals(profiles.stsEndpoint(hostName(), System.getenv()))) {
      throw MetadataException.invalid(
          "AWS profiles",
          "the profile '%s' in %s assumes its role at %s, but Cadastre takes the endpoint of STS from the profile '%s'. Set AWS_ENDPOINT_URL_STS"
              .formatted(name, profiles, own.orElse("AWS"), hostName()));
    }
  }

  /**
   * Without this, the SDK reads the default profile for everything but the credentials.
   *
   * @throws MetadataException INVALID_ARGUMENT, naming the file, if the SDK cannot parse one. Every
   *     client parses both files itself, even if it is given its profiles
   */
  ClientOverrideConfiguration.Builder select(ClientOverrideConfiguration.Builder override) {
    ProfileFileLocation.credentialsFileLocation()
        .ifPresent(path -> check(path, ProfileFile.Type.CREDENTIALS));
    ProfileFileLocation.configurationFileLocation()
        .ifPresent(path -> check(path, ProfileFile.Type.CONFIGURATION));
    return override.defaultProfileName(sdkName()).defaultProfileFile(file());
  }

  private static void check(Path path, ProfileFile.Type type) {
    try {
      ProfileFile.builder().type(type).content(path).build();
    } catch (IllegalArgumentException | IllegalStateException | UncheckedIOException e) {
      throw MetadataException.invalid(
          "AWS profiles",
          path
              + ": "
              + e.getMessage()
              + ". Save the file as UTF-8 without a byte order mark, write each key as key = value, and indent only nested keys");
    }
  }

  Optional<String> region() {
    return files.get().profiles().property(name, "region");
  }

  Optional<Path> caBundle() {
    return files.get().profiles().caBundle(name, System.getenv());
  }

  /** The files that were read, for messages. */
  String sources() {
    try {
      return files.get().profiles().toString();
    } catch (MetadataException e) {
      return "a malformed file: " + e.getMessage();
    }
  }
}
