package io.cadastre.server.simulation.s3;

import io.cadastre.server.simulation.scheduler.JdkCalls;
import io.cadastre.server.simulation.scheduler.Replaces;
import java.time.Duration;
import software.amazon.awssdk.core.client.builder.SdkSyncClientBuilder;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.retries.api.BackoffStrategy;
import software.amazon.awssdk.retries.api.internal.backoff.ExponentialDelayWithJitter;
import software.amazon.awssdk.services.s3.S3ClientBuilder;

/** What the project's classes call instead of the AWS SDK. The agent loads this class by name. */
public final class SdkCalls {
  private static final String SDK = "software/amazon/awssdk/";

  private SdkCalls() {}

  @Replaces(value = SDK + "services/s3/S3ClientBuilder", instance = true)
  public static SdkSyncClientBuilder<?, ?> httpClientBuilder(
      S3ClientBuilder builder, SdkHttpClient.Builder<?> unused) {
    return builder.httpClient(new SimulatedHttpClient());
  }

  /** The same strategy, with random numbers from the seed. */
  @Replaces(SDK + "retries/api/BackoffStrategy")
  public static BackoffStrategy exponentialDelay(Duration base, Duration max) {
    return new ExponentialDelayWithJitter(JdkCalls::random, base, max);
  }
}
