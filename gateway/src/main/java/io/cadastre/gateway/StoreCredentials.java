package io.cadastre.gateway;

import io.cadastre.core.bucket.AwsProfiles;
import io.cadastre.core.config.ConfigKey;
import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.config.Configuration;
import io.cadastre.core.config.SecretReference;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.file.ParsedFiles;
import io.cadastre.core.time.TimeSource;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProviderChain;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.auth.credentials.EnvironmentVariableCredentialsProvider;
import software.amazon.awssdk.auth.credentials.WebIdentityTokenFileCredentialsProvider;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.profiles.ProfileFileLocation;

/** The gateway's own credentials for the store, loaded off the event loops. Thread-safe. */
final class StoreCredentials {
  private static final Logger LOG = LoggerFactory.getLogger(StoreCredentials.class);
  private static final long RELOAD_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final AwsCredentialsProvider provider;
  private final Executor blocking;

  // Guarded by this.
  private CompletableFuture<AwsCredentials> current;
  private long loadedNanos;

  StoreCredentials(Configuration configuration, Executor blocking) {
    this.blocking = blocking;
    if (configuration.get(ConfigKeys.GATEWAY_S3_ACCESS_KEY_ID).isEmpty()
        && configuration.get(ConfigKeys.GATEWAY_S3_SECRET_KEY).isEmpty()) {
      provider = defaultChain();
    } else {
      provider =
          () ->
              AwsBasicCredentials.create(
                  read(configuration, ConfigKeys.GATEWAY_S3_ACCESS_KEY_ID),
                  read(configuration, ConfigKeys.GATEWAY_S3_SECRET_KEY));
      // A wrong reference stops the start.
      provider.resolveCredentials();
    }
  }

  /** As on the masters, a pod with a web identity never falls back to the role of its node. */
  private static AwsCredentialsProvider defaultChain() {
    return System.getenv()
            .keySet()
            .containsAll(List.of("AWS_WEB_IDENTITY_TOKEN_FILE", "AWS_ROLE_ARN"))
        ? AwsCredentialsProviderChain.of(
            EnvironmentVariableCredentialsProvider.create(),
            WebIdentityTokenFileCredentialsProvider.create())
        : DefaultCredentialsProvider.builder()
            .profileFile(profileFiles())
            .profileName(AwsProfiles.sdkName(GatewayProfile.name(System.getenv())))
            .build();
  }

  /** The SDK's own supplier misses a replaced file that has an older modification time. */
  private static Supplier<ProfileFile> profileFiles() {
    return new ParsedFiles<>(
        List.of(
            ProfileFileLocation.credentialsFilePath(), ProfileFileLocation.configurationFilePath()),
        () ->
            ProfileFile.builder()
                .type(ProfileFile.Type.CREDENTIALS)
                .content(GatewayProfile.read().asCredentialsFile())
                .build(),
        TimeSource.system());
  }

  private static String read(
      Configuration configuration, ConfigKey<Optional<SecretReference>> key) {
    try {
      return configuration
          .get(key)
          .orElseThrow(
              () -> new IOException("set both the access key id and the secret key, or neither"))
          .read();
    } catch (IOException e) {
      throw MetadataException.invalid(key.name(), e.getMessage());
    }
  }

  synchronized CompletableFuture<AwsCredentials> get() {
    if (current == null || (current.isDone() && System.nanoTime() - loadedNanos > RELOAD_NANOS)) {
      loadedNanos = System.nanoTime();
      current = CompletableFuture.supplyAsync(this::load, blocking);
    }
    return current;
  }

  private AwsCredentials load() {
    try {
      return provider.resolveCredentials();
    } catch (RuntimeException e) {
      LOG.warn("Cannot load the credentials for the store: {}", e.getMessage());
      throw S3Error.unavailable(
          "The gateway has no credentials for the store; see its log, and "
              + ConfigKeys.GATEWAY_S3_ACCESS_KEY_ID);
    }
  }
}
