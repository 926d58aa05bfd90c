package io.cadastre.ufs.s3;

import io.cadastre.core.error.MetadataException;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProviderChain;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.auth.credentials.EnvironmentVariableCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.auth.credentials.SystemPropertyCredentialsProvider;
import software.amazon.awssdk.auth.credentials.WebIdentityTokenFileCredentialsProvider;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.utils.SdkAutoCloseable;

/**
 * The credentials of one client, which closes them. A failure to get them never looks like an
 * answer of the store: a 404 from STS does not say that an object is absent. Thread-safe.
 */
public final class S3Credentials implements AwsCredentialsProvider, SdkAutoCloseable {
  /** Begins the message of every failure. */
  public static final String FAILED = "Unable to load credentials";

  private final AwsCredentialsProvider source;
  private final HostProfile profile;

  private S3Credentials(AwsCredentialsProvider source, HostProfile profile) {
    this.profile = profile;
    this.source = source;
  }

  /** Sends nothing. */
  static AwsCredentialsProvider of(S3Options.Credentials credentials, HostProfile profile) {
    if (credentials instanceof S3Options.Credentials.Anonymous) {
      return AnonymousCredentialsProvider.create();
    } else if (credentials instanceof S3Options.Credentials.Key key) {
      return StaticCredentialsProvider.create(
          key.sessionToken().isPresent()
              ? AwsSessionCredentials.create(key.id(), key.secret(), key.sessionToken().get())
              : AwsBasicCredentials.create(key.id(), key.secret()));
    } else if (credentials instanceof S3Options.Credentials.Profile) {
      profile.requireOwnSts();
      return new S3Credentials(
          ProfileCredentialsProvider.builder()
              .profileName(profile.sdkName())
              .profileFile(profile::file)
              .build(),
          profile);
    }
    return new S3Credentials(ofEnvironment(profile), profile);
  }

  /**
   * The SDK's default chain, which ends at the web identity if there is one. Otherwise one failure
   * of STS would give a pod the role of its node, and the chain would keep that role.
   */
  private static AwsCredentialsProvider ofEnvironment(HostProfile profile) {
    if (SdkSystemSetting.AWS_WEB_IDENTITY_TOKEN_FILE.getNonDefaultStringValue().isPresent()
        && SdkSystemSetting.AWS_ROLE_ARN.getNonDefaultStringValue().isPresent()) {
      return AwsCredentialsProviderChain.of(
          SystemPropertyCredentialsProvider.create(),
          EnvironmentVariableCredentialsProvider.create(),
          WebIdentityTokenFileCredentialsProvider.create());
    }
    return DefaultCredentialsProvider.builder()
        .profileFile(profile::file)
        .profileName(profile.sdkName())
        .build();
  }

  @Override
  public AwsCredentials resolveCredentials() {
    try {
      return source.resolveCredentials();
    } catch (RuntimeException e) {
      String reason = String.valueOf(e.getMessage());
      if (reason.contains("Profile") && !(e instanceof MetadataException)) {
        reason += "; the profiles are in " + profile.sources();
      }
      throw SdkClientException.create(
          reason.startsWith(FAILED) ? reason : FAILED + ": " + reason, e);
    }
  }

  @Override
  public void close() {
    if (source instanceof SdkAutoCloseable closeable) {
      closeable.close();
    }
  }
}
