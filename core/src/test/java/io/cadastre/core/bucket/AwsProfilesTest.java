package io.cadastre.core.bucket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AwsProfilesTest {
  @TempDir Path directory;

  private AwsProfiles read(String credentials, String configuration) throws IOException {
    return AwsProfiles.read(
        Files.writeString(directory.resolve("credentials"), credentials),
        Files.writeString(directory.resolve("config"), configuration));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "[p]\nid = a\nkey = b=#c\n",
        "[p]\n    id = a\n    key = b=#c",
        "  [p] ; note\n\tID=a\n\n\t# note\n\tKey: b=#c # note",
        "\uFEFF[p]\r\nid = a\r\nkey = b=#c\r\n",
        "[p]\ns3 =\n  id = nested\nid = a\nkey = b=#c\n"
      })
  void theFormsOfTheAwsCommandLineAreRead(String text) throws IOException {
    assertThat(read(text, "").asCredentialsFile()).isEqualTo("[p]\nid=a\nkey=b=#c\n");
  }

  @Test
  void theCredentialsFileWinsAndOnlyTheDefaultProfileNeedsNoPrefix() throws IOException {
    AwsProfiles profiles = read("[p]\na=1", "[default]\na=0\n[profile  p]\na=2\nb=3\n[q]\na=4");
    assertThat(profiles.asCredentialsFile()).isEqualTo("[default]\na=0\n[p]\na=1\nb=3\n");
  }

  @Test
  void theEnvironmentComesBeforeTheServicesSectionAndTheProfile() throws IOException {
    AwsProfiles profiles =
        read(
            "",
            """
            [profile p]
            endpoint_url = http://all
            ca_bundle = /p.pem
            [profile q]
            endpoint_url = http://all
            services = own
            [services own]
            s3 =
              endpoint_url = http://s3
            """);
    assertThat(profiles.endpoint("default", Map.of())).isEmpty();
    assertThat(profiles.endpoint("p", Map.of())).contains("http://all");
    assertThat(profiles.endpoint("q", Map.of())).contains("http://s3");
    assertThat(profiles.endpoint("q", Map.of("AWS_ENDPOINT_URL", "http://e"))).contains("http://e");
    assertThat(profiles.endpoint("q", Map.of("AWS_IGNORE_CONFIGURED_ENDPOINT_URLS", "true")))
        .isEmpty();
    assertThat(profiles.caBundle("p", Map.of())).contains(Path.of("/p.pem"));
    assertThat(profiles.caBundle("p", Map.of("AWS_CA_BUNDLE", "/e.pem")))
        .contains(Path.of("/e.pem"));
  }

  @Test
  void aCaFileCanBeInTheHomeDirectory() throws IOException {
    assertThat(
            read("", "[default]\nca_bundle = ~/ca.pem").caBundle("default", Map.of("HOME", "/h")))
        .contains(Path.of("/h/ca.pem"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"\nkey = hunter2", "[p]\nhunter2"})
  void anErrorNamesTheFileAndTheLineButNoSecret(String text) {
    assertThatThrownBy(() -> read(text, ""))
        .hasMessageContainingAll(directory.resolve("credentials").toString(), "line 2")
        .hasMessageNotContaining("hunter2");
  }
}
