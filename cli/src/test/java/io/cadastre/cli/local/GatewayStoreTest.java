package io.cadastre.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.core.api.proto.MountEntry;
import io.cadastre.core.api.proto.MountOption;
import io.cadastre.core.path.NamespacePath;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class GatewayStoreTest {
  private static final MountEntry LOCAL = mount("/local", "s3.endpoint=http://127.0.0.1:9000");
  private static final MountEntry REMOTE =
      mount(
          "/remote",
          "s3.endpoint=https://127.0.0.1.example",
          "s3.region=home",
          "s3.path.style=false",
          "s3.acl=private");

  private final List<String> notes = new ArrayList<>();

  private static MountEntry mount(String path, String... options) {
    MountEntry.Builder mount = MountEntry.newBuilder().setPath(path).setStoreUri("s3:/" + path);
    for (String option : options) {
      String[] parts = option.split("=", 2);
      mount.addOptions(MountOption.newBuilder().setName(parts[0]).setValue(parts[1]));
    }
    return mount.build();
  }

  private Map<String, String> implied(MountEntry... mounts) {
    return new GatewayStore(List.of(mounts)).ofOnlyEndpoint(notes::add);
  }

  @Test
  void withoutConsentOnlyTheOneEndpointOnThisMachineIsTaken() {
    assertThat(implied(LOCAL, mount("/on-aws"))).isEmpty();
    assertThat(notes).isEmpty();
    assertThat(implied(REMOTE)).isEmpty();
    assertThat(notes).singleElement().asString().endsWith("add --gateway-mount /remote");
    assertThat(implied(LOCAL, REMOTE)).isEmpty();
    assertThat(implied(LOCAL))
        .isEqualTo(Map.of("cadastre.gateway.s3.endpoint", "http://127.0.0.1:9000"));
  }

  @Test
  void aNamedMountGivesItsEndpointRegionAndStyle() {
    GatewayStore store = new GatewayStore(List.of(LOCAL, REMOTE));

    assertThat(store.of(NamespacePath.of("/remote")))
        .isEqualTo(
            Map.of(
                "cadastre.gateway.s3.endpoint",
                "https://127.0.0.1.example",
                "cadastre.gateway.s3.region",
                "home",
                "cadastre.gateway.s3.path.style",
                "false"));
    assertThatThrownBy(() -> store.of(NamespacePath.of("/remote/a")))
        .hasMessageContaining("no bucket is mounted at /remote/a");
  }
}
