package io.cadastre.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.core.api.proto.MountEntry;
import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.config.ConfigScope;
import io.cadastre.core.config.Configuration;
import io.cadastre.core.config.ConfigurationLoader;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Only computes URLs; nothing is sent. */
class EndpointTest {
  private static Endpoint endpoint(String url) {
    return Endpoint.of(
        Configuration.defaults(), Map.of("AWS_ENDPOINT_URL", url, "AWS_REGION", "us-east-1"));
  }

  private static Mount mount(String bucket, String region) {
    MountEntry.Builder entry = MountEntry.newBuilder().setStoreUri("s3://" + bucket + "/p");
    entry.addOptionsBuilder().setName("s3.region").setValue(region);
    return Mount.of(entry.build()).orElseThrow();
  }

  @Test
  void aMountChoosesOnlyTheRegion() {
    assertThat(endpoint("").bucketUrl(mount("lake", "eu-west-1")))
        .hasToString("https://lake.s3.eu-west-1.amazonaws.com");
    assertThat(endpoint("").bucketUrl(mount("a.b", "other.test/")))
        .hasToString("https://s3.us-east-1.amazonaws.com/a.b");
    assertThat(endpoint(" HTTP://127.0.0.1:9000/ ").bucketUrl(mount("lake", "eu-west-1")))
        .hasToString("http://127.0.0.1:9000/lake");
  }

  @Test
  void withoutPathStyleTheBucketIsBelowTheConfiguredHost() {
    Map<String, String> settings =
        Map.of(
            "cadastre.gateway.s3.endpoint",
            "http://store.test:9000",
            "cadastre.gateway.s3.path.style",
            "false");
    Endpoint endpoint =
        Endpoint.of(ConfigurationLoader.load(ConfigScope.CLIENT, settings), Map.of());

    assertThat(endpoint.bucketUrl(mount("lake", "home")))
        .hasToString("http://lake.store.test:9000");
    assertThat(endpoint.bucketUrl(mount("a.b", "home"))).hasToString("http://store.test:9000/a.b");
  }

  @Test
  void aMissingProfileDoesNotStandForAws() {
    Map<String, String> host = Map.of("AWS_PROFILE", "no-such-profile");
    Configuration none = Configuration.defaults();
    Configuration named = none.with(ConfigKeys.GATEWAY_S3_ENDPOINT, "http://127.0.0.1:9", "test");

    assertThatThrownBy(() -> Endpoint.of(none, host)).hasMessageContaining("'no-such-profile'");
    assertThat(Endpoint.of(named, host).custom()).isPresent();
  }

  @Test
  void theRegionOfTheHostIsOnlyADefault() {
    Map<String, String> host = Map.of("AWS_REGION", "eu-central-1");
    Configuration none = Configuration.defaults();
    Configuration named = none.with(ConfigKeys.GATEWAY_S3_REGION, "us-east-1", "test");
    Configuration other = none.with(ConfigKeys.GATEWAY_S3_ENDPOINT, "http://127.0.0.1:9", "test");

    assertThat(Endpoint.of(none, host).defaultRegion()).isEqualTo("eu-central-1");
    assertThat(Endpoint.of(named, host).defaultRegion()).isEqualTo("us-east-1");
    assertThat(Endpoint.of(other, host).defaultRegion()).isEqualTo("us-east-1");
    assertThat(Endpoint.of(none, Map.of("AWS_REGION", "auto")).defaultRegion())
        .isEqualTo("us-east-1");
  }

  @Test
  void aReportedRegionNeitherNamesAHostNorOverridesTheMount() {
    assertThat(endpoint("").adoptRegion(mount("lake", ""), "other.test/")).isFalse();
    assertThat(endpoint("").adoptRegion(mount("lake", "eu-west-1"), "eu-west-2")).isFalse();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "minio:9000",
        "http://minio/lake",
        "http://a:b@minio",
        "http://minio:99999",
        "http://a b"
      })
  void aWrongUrlNamesItsSetting(String url) {
    assertThatThrownBy(() -> endpoint(url)).hasMessageContaining("cadastre.gateway.s3.endpoint");
  }

  @ParameterizedTest
  @CsvFileSource(resources = "/s3-hosts.csv")
  void onlyTheHostsOfS3AreTrusted(String host, boolean isS3) {
    Endpoint endpoint = endpoint("https://" + host);

    assertThat(endpoint.isAws()).isEqualTo(isS3);
    assertThat(endpoint.name()).isEqualTo(isS3 && !host.endsWith(".eu") ? "aws" : host);
  }

  @Test
  void aMountThatIsNotMigratedYetIsAtTheEndpointOfItsOption() {
    String balancer = "minio.elb.us-east-1.amazonaws.com:9000";
    MountEntry.Builder entry =
        MountEntry.newBuilder().setStoreUri("s3://lake/").setStorePlace("s3:aws:lake/");
    Mount onAws = Mount.of(entry.build()).orElseThrow();
    entry.addOptionsBuilder().setName("s3.endpoint").setValue("http://" + balancer);
    Mount mistaken = Mount.of(entry.build()).orElseThrow();

    assertThat(mistaken.isAt(balancer)).isTrue();
    assertThat(mistaken.isAt("aws")).isFalse();
    assertThat(onAws.isAt(balancer)).isFalse();
    assertThat(onAws.isAt("aws")).isTrue();
  }
}
