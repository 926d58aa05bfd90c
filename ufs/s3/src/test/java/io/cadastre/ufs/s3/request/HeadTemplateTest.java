package io.cadastre.ufs.s3.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.bucket.SigV4;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;

class HeadTemplateTest {
  private static final String SIGNATURE =
      "AWS4-HMAC-SHA256 Credential=id/20261129/eu-west-3/s3/aws4_request, SignedHeaders=host";

  /** A request for the key {@code old} in the virtual-hosted style. It is never sent. */
  private static SdkHttpRequest.Builder sent() {
    return SdkHttpRequest.builder()
        .method(SdkHttpMethod.HEAD)
        .uri(URI.create("https://lake.s3.example/old"))
        .putHeader("Host", "lake.s3.example")
        .putHeader("X-Amz-Date", SigV4.TIME.format(Instant.now()))
        .putHeader("X-Amz-Security-Token", "expired")
        .putHeader("Authorization", SIGNATURE);
  }

  @Test
  void eachRequestHasTheCurrentCredentials() {
    HeadTemplate template = HeadTemplate.of(sent().build(), "old").orElseThrow();
    SdkHttpRequest renewed =
        template.request("d/a b", () -> AwsSessionCredentials.create("next", "secret", "token"));
    assertThat(renewed.getUri()).hasToString("https://lake.s3.example/d/a%20b");
    assertThat(renewed.matchingHeaders("x-amz-security-token")).containsExactly("token");
    assertThat(renewed.firstMatchingHeader("authorization").orElseThrow())
        .contains("Credential=next/", "/eu-west-3/s3/");
    SdkHttpRequest basic = template.request("f", () -> AwsBasicCredentials.create("id", "secret"));
    assertThat(basic.matchingHeaders("x-amz-security-token")).isEmpty();
  }

  @Test
  void aRequestThatOnlyTheSdkCanRepeatIsNoTemplate() {
    String corrected = SigV4.TIME.format(Instant.now().plus(Duration.ofMinutes(20)));
    assertThat(
            new SdkHttpRequest.Builder[] {
              sent().putHeader("X-Amz-Date", corrected),
              sent().putHeader("Authorization", SIGNATURE.replace("HMAC", "ECDSA-P256")),
              sent().putHeader("Authorization", SIGNATURE.replace("/s3/", "/s3-outposts/")),
              sent().putRawQueryParameter("versionId", "1"),
              sent().encodedPath("/bold"),
              sent().encodedPath("/a%20b/old")
            })
        .allSatisfy(request -> assertThat(HeadTemplate.of(request.build(), "old")).isEmpty());
  }
}
