package io.cadastre.ufs.s3;

import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.DelegatingS3Client;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.endpoints.S3EndpointProvider;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Request;

/** The region that the master's host is configured for, which applies without `s3.region`. */
public final class HostRegion {
  /** The region if nothing names one. */
  static final String DEFAULT = "us-east-1";

  private static final String AWS_REGION = "[a-z]{2,4}(-[a-z]+)+-[0-9]+";

  private HostRegion() {}

  /**
   * Follows the SDK's chain, but never asks the instance metadata service, which takes seconds to
   * fail outside EC2. Like the AWS CLI, it also knows AWS_DEFAULT_REGION.
   */
  public static String of(S3Options options) {
    return SdkSystemSetting.AWS_REGION
        .getStringValue()
        .filter(region -> !region.isBlank())
        .or(() -> new HostProfile(options).region())
        .or(() -> Optional.ofNullable(System.getenv("AWS_DEFAULT_REGION")))
        .map(String::strip)
        // A name such as "auto" is meant for another store, and is not a host of AWS.
        .filter(
            region -> region.matches(options.hasAwsEndpoint() ? AWS_REGION : S3Options.ANY_REGION))
        .orElse(DEFAULT);
  }

  /**
   * Wraps a client, so that it changes to the default region when the store refuses the host's. The
   * region of a host in AWS says nothing about a store elsewhere, and such a store does not
   * redirect.
   */
  static S3Client withFallback(S3Client client) {
    return new Fallback(client);
  }

  private static final class Fallback extends DelegatingS3Client {
    private static final Set<String> WRONG_REGION =
        Set.of("AuthorizationHeaderMalformed", "InvalidRegion", "InvalidRegionName");

    private static final S3EndpointProvider IN_DEFAULT_REGION =
        parameters ->
            S3EndpointProvider.defaultProvider()
                .resolveEndpoint(parameters.toBuilder().region(Region.of(DEFAULT)).build());

    private volatile boolean refused;

    Fallback(S3Client client) {
      super(client);
    }

    @Override
    protected <T extends S3Request, R> R invokeOperation(T request, Function<T, R> operation) {
      if (!refused) {
        try {
          return operation.apply(request);
        } catch (S3Exception e) {
          if (!WRONG_REGION.contains(S3Errors.code(e))) {
            throw e;
          }
        }
      }
      R response = operation.apply(inDefaultRegion(request));
      refused = true;
      return response;
    }

    @SuppressWarnings("unchecked") // The builder of a request builds the same class.
    private static <T extends S3Request> T inDefaultRegion(T request) {
      AwsRequestOverrideConfiguration.Builder override =
          request
              .overrideConfiguration()
              .map(AwsRequestOverrideConfiguration::toBuilder)
              .orElseGet(AwsRequestOverrideConfiguration::builder);
      return (T)
          request.toBuilder()
              .overrideConfiguration(override.endpointProvider(IN_DEFAULT_REGION).build())
              .build();
    }
  }
}
