package io.cadastre.ufs.s3;

import io.cadastre.core.bucket.AwsProfiles;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.tls.TrustedCertificates;
import io.cadastre.ufs.s3.request.RequestTimeouts;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import javax.net.ssl.TrustManager;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.SdkRequest;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.client.config.ClientOverrideConfiguration;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.http.SdkHttpResponse;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.retries.api.BackoffStrategy;
import software.amazon.awssdk.retries.api.RetryStrategy;
import software.amazon.awssdk.services.s3.LegacyMd5Plugin;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.DeleteObjectRequest;
import software.amazon.awssdk.services.s3.model.DeleteObjectsRequest;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.sqs.SqsClient;

/** Makes a client of the SDK from a mount's options. Sends nothing. Stateless. */
public final class S3Clients {
  /** Pauses before retries grow from the first to the last, half of each at random. */
  private static final BackoffStrategy BACK_OFF =
      BackoffStrategy.exponentialDelay(Duration.ofMillis(50), Duration.ofSeconds(5));

  /** After `SlowDown` and its like. */
  private static final BackoffStrategy SLOW_DOWN =
      BackoffStrategy.exponentialDelay(Duration.ofMillis(200), Duration.ofSeconds(20));

  /** A queue answers after 20 s if nothing is in it. */
  private static final Duration QUEUE_TIMEOUT = Duration.ofSeconds(40);

  /** A store may be silent during a long copy, so only each request's own timeout ends it. */
  private static final Duration MAX_SILENCE = Duration.ofDays(1);

  private S3Clients() {}

  /**
   * Makes a client, and says where it sends its requests.
   *
   * @throws MetadataException INVALID_ARGUMENT if the options do not make one
   */
  static Connected connect(S3Options options, RequestMeter meter) {
    Connected first = open(options, meter);
    Optional<URI> elsewhere = first.client().serviceClientConfiguration().endpointOverride();
    if (options.endpoint().isPresent()) {
      return first;
    } else if (elsewhere.isEmpty()) {
      try {
        new HostProfile(options).require();
        return first;
      } catch (MetadataException e) {
        first.client().close();
        throw e;
      }
    }
    // `AWS_ENDPOINT_URL` or a profile names one, which is as good as an option, and is not AWS.
    first.client().close();
    return open(options.withFoundEndpoint(elsewhere.get()), meter);
  }

  /**
   * A client.
   *
   * @param options with the endpoint that it uses, if that is not AWS's own
   */
  record Connected(S3Client client, ProductWatch watch, S3Options options) {}

  /**
   * A client for a queue, with the mount's credentials. Sends nothing.
   *
   * @throws MetadataException INVALID_ARGUMENT as {@link #connect}
   */
  public static SqsClient queue(S3Options options, QueueOptions queue) {
    HostProfile profile = new HostProfile(options);
    try {
      return SqsClient.builder()
          .httpClientBuilder(http(options, profile).socketTimeout(QUEUE_TIMEOUT))
          .credentialsProvider(S3Credentials.of(options.credentials(), profile))
          .region(Region.of(queue.region().orElseGet(() -> HostRegion.of(options))))
          .endpointOverride(queue.endpoint())
          .overrideConfiguration(override ->
              profile
                  .select(override)
                  .scheduledExecutorService(RequestTimeouts.scheduler())
                  .retryStrategy(retries(options)))
          .build();
    } catch (SdkException | IllegalArgumentException e) {
      throw MetadataException.invalid(
          "store options", "cannot create an SQS client: " + e.getMessage());
    }
  }

  private static Apache5HttpClient.Builder http(S3Options options, HostProfile profile) {
    Apache5HttpClient.Builder http =
        Apache5HttpClient.builder()
            .maxConnections(options.connectionsMax())
            .connectionTimeout(options.connectTimeout())
            .connectionAcquisitionTimeout(options.requestTimeout());
    options
        .caFile()
        .map(file -> TrustedCertificates.of("option " + S3Options.CA_FILE, file))
        .or(() ->
            profile.caBundle().map(file -> TrustedCertificates.of(AwsProfiles.CA_BUNDLE, file)))
        .ifPresent(trust -> http.tlsTrustManagersProvider(() -> new TrustManager[] {trust}));
    return http;
  }

  private static Connected open(S3Options options, RequestMeter meter) {
    HostProfile profile = new HostProfile(options);
    AwsCredentialsProvider credentials = S3Credentials.of(options.credentials(), profile);
    ProductWatch watch = new ProductWatch(options);
    S3ClientBuilder builder =
        S3Client.builder()
            .httpClientBuilder(http(options, profile).socketTimeout(MAX_SILENCE))
            .credentialsProvider(credentials)
            .forcePathStyle(options.pathStyle())
            .disableS3ExpressSessionAuth(true)
            // Checksums in trailers are news to many stores; what is put here has its MD5.
            .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
            .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
            .serviceConfiguration(service -> service.chunkedEncodingEnabled(false))
            .overrideConfiguration(override ->
                payer(profile.select(override), options)
                    .apiCallAttemptTimeout(options.requestTimeout())
                    .scheduledExecutorService(RequestTimeouts.scheduler())
                    .addExecutionInterceptor(meter)
                    .addExecutionInterceptor(watch)
                    .addExecutionInterceptor(new ListPages())
                    .addExecutionInterceptor(new HiddenErrors())
                    .retryStrategy(retries(options)));
    options.endpoint().map(S3Clients::root).ifPresent(builder::endpointOverride);
    if (options.hasAwsEndpoint()) {
      builder.crossRegionAccessEnabled(options.region().isEmpty());
    } else {
      builder.addPlugin(LegacyMd5Plugin.create());
    }
    try {
      String region = options.region().orElseGet(() -> HostRegion.of(options));
      S3Client client = builder.region(Region.of(region)).build();
      boolean guessed = options.region().isEmpty() && !region.equals(HostRegion.DEFAULT);
      boolean fallsBack = guessed && !options.hasAwsEndpoint();
      return new Connected(fallsBack ? HostRegion.withFallback(client) : client, watch, options);
    } catch (SdkException | IllegalArgumentException e) {
      throw MetadataException.invalid(
          "store options", "cannot create an S3 client: " + e.getMessage());
    }
  }

  private static ClientOverrideConfiguration.Builder payer(
      ClientOverrideConfiguration.Builder override, S3Options options) {
    return options.requesterPays()
        ? override.putHeader("x-amz-request-payer", "requester")
        : override;
  }

  private static URI root(URI endpoint) {
    return endpoint.getPath().isEmpty() ? endpoint.resolve("/") : endpoint;
  }

  private static RetryStrategy retries(S3Options options) {
    return AwsRetryStrategy.standardRetryStrategy().toBuilder()
        // It would end all retries of a mount that is throttled for long; calls have deadlines.
        .circuitBreakerEnabled(false)
        .maxAttempts(options.retriesMax() + 1)
        .backoffStrategy(BACK_OFF)
        .throttlingBackoffStrategy(SLOW_DOWN)
        .build();
  }

  /**
   * Finds an error in the body of an answer "200" to requests whose answers have no body. The SDK
   * looks for one only where it reads the body anyway. Called by it on the threads of callers;
   * stateless.
   */
  private static final class HiddenErrors implements ExecutionInterceptor {
    private static final int INTERNAL_ERROR = 500;
    private static final int LONGEST_ERROR = 8 << 10;
    private static final String ERROR = "<Error";

    /** After an error that names no object, {@link BatchDeleter} deletes each one by itself. */
    private static final String UNCONFIRMED =
        "<DeleteResult><Error><Key/><Code>Unconfirmed</Code></Error></DeleteResult>";

    @Override
    public SdkHttpResponse modifyHttpResponse(
        Context.ModifyHttpResponse context, ExecutionAttributes attributes) {
      SdkHttpResponse response = context.httpResponse();
      boolean hidden =
          response.isSuccessful()
              && hasNoBody(context.request())
              && context.responseBody().filter(HiddenErrors::isError).isPresent();
      return hidden ? response.toBuilder().statusCode(INTERNAL_ERROR).build() : response;
    }

    /** A quiet DeleteObjects names only its failures, so any other body would pass for success. */
    @Override
    public Optional<InputStream> modifyHttpResponseContent(
        Context.ModifyHttpResponse context, ExecutionAttributes attributes) {
      if (!(context.request() instanceof DeleteObjectsRequest)
          || !context.httpResponse().isSuccessful()) {
        return context.responseBody();
      }
      InputStream body = context.responseBody().orElseGet(InputStream::nullInputStream);
      byte[] start = start(body);
      String text = new String(start, StandardCharsets.UTF_8);
      return Optional.of(
          text.contains("<Delete") || text.contains(ERROR)
              ? new SequenceInputStream(new ByteArrayInputStream(start), body)
              : new ByteArrayInputStream(UNCONFIRMED.getBytes(StandardCharsets.UTF_8)));
    }

    private static boolean hasNoBody(SdkRequest request) {
      return request instanceof PutObjectRequest || request instanceof DeleteObjectRequest;
    }

    /** A web page comes from a proxy that has not passed the request on. */
    private static boolean isError(InputStream body) {
      String text = new String(start(body), StandardCharsets.UTF_8);
      return text.contains(ERROR) || text.toLowerCase(Locale.ROOT).contains("<html");
    }

    private static byte[] start(InputStream body) {
      try {
        return body.readNBytes(LONGEST_ERROR);
      } catch (IOException e) {
        throw SdkClientException.create("The store's response was cut off", e);
      }
    }
  }
}
