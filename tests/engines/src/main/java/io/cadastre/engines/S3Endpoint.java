package io.cadastre.engines;

import java.net.URI;
import java.util.List;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.http.apache.ApacheHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

/** All that differs between a client of the gateway and a client of the server behind it. */
record S3Endpoint(String url, String accessKey, String secret) {
  static S3Endpoint bare() {
    return fromEnvironment("TEST_GATEWAY_STORE");
  }

  static S3Endpoint gateway() {
    return fromEnvironment("TEST_GATEWAY");
  }

  static S3Endpoint secondGateway() {
    return fromEnvironment("TEST_SECOND_GATEWAY");
  }

  static boolean isGatewayRunning() {
    return System.getenv("TEST_GATEWAY") != null;
  }

  private static S3Endpoint fromEnvironment(String variable) {
    String[] fields = System.getenv(variable).split(" ");
    return new S3Endpoint(fields[0], fields[1], fields[2]);
  }

  S3Client newClient() {
    return S3Client.builder()
        .endpointOverride(URI.create(url))
        .forcePathStyle(true)
        .region(Region.US_EAST_1)
        .httpClientBuilder(ApacheHttpClient.builder())
        .credentialsProvider(() -> AwsBasicCredentials.create(accessKey, secret))
        .build();
  }

  /** The key, size and ETag of each object below a directory, sorted. */
  List<String> objects(String directoryUrl) {
    URI directory = URI.create(directoryUrl + "/");
    try (S3Client client = newClient()) {
      return client
          .listObjectsV2Paginator(
              list -> list.bucket(directory.getHost()).prefix(directory.getPath().substring(1)))
          .contents()
          .stream()
          .map(object -> object.key() + " " + object.size() + " " + object.eTag())
          .sorted()
          .toList();
    }
  }
}
