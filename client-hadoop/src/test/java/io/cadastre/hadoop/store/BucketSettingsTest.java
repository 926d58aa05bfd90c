package io.cadastre.hadoop.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.apache.hadoop.conf.Configuration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class BucketSettingsTest {
  private static final Map<String, Object> MINIO =
      mount("minio:9000", Map.of("s3.endpoint", " http://minio:9000/ "));

  private final Configuration engine = new Configuration();

  /** The default from Hadoop 3.4 on. This module is tested with 3.3. */
  @BeforeEach
  void keepMarkers() {
    engine.set("fs.s3a.directory.marker.retention", "keep");
  }

  private static Map<String, Object> mount(String host, Map<String, String> options) {
    return Map.of(
        "path",
        "/" + host,
        "storeUri",
        "s3://lake/a",
        "rootIdentity",
        "s3:" + host + ":lake/a/",
        "options",
        options);
  }

  /** The endpoint, the region and the path style; empty if the engine's configuration applies. */
  private String settings(boolean agreed, Map<?, ?>... mounts) throws IOException {
    return new BucketSettings(engine, agreed, () -> new Mounts(List.of(mounts)))
        .of("lake")
        .map(found ->
            found.get("fs.s3a.endpoint")
                + " "
                + found.get("fs.s3a.endpoint.region")
                + " "
                + found.get("fs.s3a.path.style.access"))
        .orElse("");
  }

  @Test
  void takesTheMountsSettingsOnlyWithConsent() throws IOException {
    assertThatThrownBy(() -> settings(false, MINIO))
        .hasMessageContaining("minio:9000")
        .hasMessageContaining("fs.cadastre.s3.from.mount");
    assertThat(settings(true, MINIO)).isEqualTo("http://minio:9000 us-east-1 true");
    assertThat(engine.get("fs.s3a.endpoint")).isNull();
  }

  @Test
  void onlyHadoopFrom34OnIsTrustedToKeepMarkers() {
    assertThat(
            List.of("3.1.1.7.1.9.0-387", "3.2.4", "3.3.6", "Unknown", "3.4.1", "3.10.0", "4.0.0"))
        .filteredOn(BucketSettings::keepsMarkersByDefault)
        .containsExactly("3.4.1", "3.10.0", "4.0.0");
  }

  @Test
  void outsideAwsS3aNeverDeletesTheMarkersOfParents() throws IOException {
    engine.set("fs.s3a.endpoint", "http://ozone:9878");
    engine.unset("fs.s3a.directory.marker.retention");

    assertThat(new BucketSettings(engine, false, () -> new Mounts(List.of(MINIO))).of("lake"))
        .map(found -> found.get("fs.s3a.bucket.lake.directory.marker.retention"))
        .contains("keep");
    assertThat(engine.get("fs.s3a.bucket.lake.directory.marker.retention")).isNull();
    assertThat(settings(false, mount("aws", Map.of()))).isEmpty();
  }

  @Test
  void eachSettingOfTheUserWins() throws IOException {
    engine.set("fs.s3a.endpoint", "https://proxy");
    engine.set("fs.s3a.path.style.access", "false");
    assertThat(settings(true, MINIO)).isEmpty();
    assertThat(
            settings(
                true, mount("minio", Map.of("s3.endpoint", "http://minio", "s3.region", "home"))))
        .isEqualTo("https://proxy home false");

    engine.unset("fs.s3a.endpoint");
    engine.set("fs.s3a.bucket.lake.endpoint", "https://proxy");
    assertThat(settings(true, MINIO)).isEmpty();
  }

  @Test
  void theDefaultEndpointOfSparkIsNotASettingOfTheUser() throws IOException {
    engine.set("fs.s3a.endpoint", "s3.amazonaws.com", "Set by Spark to default values");

    assertThat(settings(true, MINIO)).startsWith("http://minio:9000 ");
    assertThat(settings(true, mount("aws", Map.of("s3.region", "eu-west-1"))))
        .isEqualTo("null eu-west-1 false");
  }

  @Test
  void refusesToGuessAnEndpoint() {
    assertThatThrownBy(() -> settings(true, MINIO, mount("aws", Map.of())))
        .hasMessageContaining("mounted from aws and minio:9000");
    assertThatThrownBy(() -> settings(true, mount("minio:9000", Map.of())))
        .hasMessageContaining("does not name that endpoint");
  }
}
