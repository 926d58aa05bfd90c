package io.cadastre.core.bucket;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class S3ProductTest {
  @ParameterizedTest
  @CsvSource({
    "storage.googleapis.com, GOOGLE",
    "Storage.GoogleAPIs.com.:443, GOOGLE",
    "my.bucket.storage.googleapis.com, GOOGLE",
    "storage.europe-west3.rep.googleapis.com, GOOGLE",
    "europe-west3-storage.googleapis.com, GOOGLE",
    "storage.mtls.googleapis.com, GOOGLE",
    "storage-internal.p.googleapis.com, GOOGLE",
    "storage.googleapis.com.example, UNKNOWN",
    "storage.notgoogleapis.com, UNKNOWN",
    "minio.googleusercontent.com, UNKNOWN",
    "127.0.0.1:9000, UNKNOWN",
    "s3.eu-central-1.amazonaws.com, OTHER"
  })
  void theHostOfAnEndpointShowsGoogleOrAws(String authority, S3Product expected) {
    assertThat(S3Product.ofEndpoint(URI.create("https://" + authority))).isEqualTo(expected);
  }

  @Test
  void aResponseIdentifiesAServerForGood() {
    assertThat(after(S3Product.OTHER, "server", "MinIO")).isEqualTo(S3Product.OTHER);
    assertThat(after(S3Product.OTHER, "server", "Ozone")).isEqualTo(S3Product.OZONE);
    assertThat(after(S3Product.OTHER, "x-guploader-uploadid", "1")).isEqualTo(S3Product.GOOGLE);
    assertThat(after(S3Product.OZONE, "server", "nginx")).isEqualTo(S3Product.OZONE);
  }

  @ParameterizedTest
  @CsvSource({
    "0f8fad5b-d9cb-469f-a165-70867728950e, h7Qk2ZpLw0, OZONE",
    "0f8fad5b-d9cb-469f-a165-70867728950e, dd9025bab4ad464b049177c95eb6ebf3, OTHER",
    "4442587FB7D0A2F9, h7Qk2ZpLw0, OTHER",
    "4442587FB7D0A2F9, , OTHER",
    ", dd9025bab4ad464b049177c95eb6ebf3, OTHER",
    "0f8fad5b-d9cb-469f-a165-70867728950e, , UNKNOWN",
    ", h7Qk2ZpLw0, UNKNOWN",
    ", , UNKNOWN"
  })
  void theFormOfBothRequestIdsShowsOrExcludesOzone(
      String request, String host, S3Product expected) {
    Map<String, String> headers = new HashMap<>();
    headers.put("x-amz-request-id", request);
    headers.put("x-amz-id-2", host);
    assertThat(S3Product.UNKNOWN.after(name -> Optional.ofNullable(headers.get(name))))
        .isEqualTo(expected);
  }

  private static S3Product after(S3Product known, String header, String value) {
    return known.after(name -> Optional.ofNullable(Map.of(header, value).get(name)));
  }
}
