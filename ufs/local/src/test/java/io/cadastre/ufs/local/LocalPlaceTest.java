package io.cadastre.ufs.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.StorePlace;
import io.cadastre.ufs.spi.UfsSettings;
import io.cadastre.ufs.spi.UnderFileSystem;
import io.cadastre.ufs.spi.UnderFileSystems;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One directory has one place, whichever host mounts it and where. */
class LocalPlaceTest {
  private static final String ROOT = "27 1 254:0 / / rw,relatime - ext4 /dev/vda rw,discard";

  private static StorePlace place(String directory, String... mounts) {
    return LocalPlace.of(
        Path.of(directory),
        List.of(mounts),
        source -> source.equals("/dev/vda") ? " uuid=0f3c disk=x" : "",
        "this-host");
  }

  @Test
  void aNetworkFileSystemIsItsServersWhereverItIsMounted() {
    String whole = "90 27 0:45 / /mnt/filer rw shared:50 - nfs4 filer:/export rw,vers=4.2";
    String part = "91 27 0:46 / /data rw - nfs filer:/export/team rw,vers=3";
    StorePlace expected = new StorePlace("nfs:filer", "export/team/a");
    assertThat(place("/mnt/filer/team/a", ROOT, whole)).isEqualTo(expected);
    assertThat(place("/data/a", ROOT, part)).isEqualTo(expected);
    assertThat(place("/mnt/filer", ROOT, whole).intersects(expected)).isTrue();
  }

  @Test
  void fileSystemsBehindTunnelsDifferByTheirMountPoints() {
    String[] mounts = {
      ROOT,
      "90 27 0:45 / /efs/a rw - nfs4 127.0.0.1:/ rw,vers=4.1,port=20101",
      "91 27 0:46 / /efs/b rw - nfs4 127.0.0.1:/ rw,vers=4.1,port=20102",
      "92 27 0:45 /team /bound rw - nfs4 127.0.0.1:/ rw,vers=4.1,port=20101"
    };
    StorePlace team = new StorePlace("nfs:127.0.0.1(/efs/a)", "team");
    assertThat(place("/efs/a/team", mounts)).isEqualTo(team);
    assertThat(place("/bound", mounts)).isEqualTo(team);
    assertThat(place("/efs/b", mounts).intersects(team)).isFalse();
    assertThat(team.isNfsTunnel()).as("the leader would journal it again and again").isFalse();
  }

  @Test
  void aDiskIsToldByItsUuidAlsoThroughABindMount() {
    StorePlace expected = new StorePlace("disk:0f3c", "srv/data/a");
    assertThat(place("/srv/data/a", ROOT)).isEqualTo(expected);
    assertThat(place("/in/a", ROOT, "92 27 254:0 /srv/data /in rw - ext4 /dev/vda rw"))
        .isEqualTo(expected);
  }

  @Test
  void ofTwoAtOnePlaceTheLaterCountsAndBlanksAreRead() {
    assertThat(
            place(
                "/my data/a",
                ROOT,
                "93 27 0:47 / /my\\040data rw - nfs4 old:/x rw",
                "94 93 0:48 / /my\\040data rw - nfs4 new:/y\\040z rw"))
        .isEqualTo(new StorePlace("nfs:new", "y z/a"));
  }

  @Test
  void whatHasNoNameOfItsOwnBelongsToItsHost() {
    assertThat(place("/tmp/a", ROOT, "95 27 0:49 / /tmp rw - tmpfs tmpfs rw"))
        .isEqualTo(new StorePlace("host:this-host", "tmp/a"));
  }

  @Test
  void twoWaysToADirectoryOfThisHostAreOnePlace(@TempDir Path directory) throws Exception {
    Path store = Files.createDirectory(directory.resolve("store"));
    Path link = Files.createSymbolicLink(directory.resolve("link"), store);
    StorePlace place = placeOf(store);
    assertThat(placeOf(link)).isEqualTo(place);
    assertThat(placeOf(Files.createDirectory(store.resolve("below"))))
        .isEqualTo(place.resolve("below"));
  }

  private static StorePlace placeOf(Path root) {
    try (UnderFileSystem store =
        new UnderFileSystems().open(root.toUri().toString(), UfsSettings.of(Map.of()))) {
      return store.place(StoreDeadline.afterMillis(10_000));
    }
  }

  @Test
  void theNameOfAHostIsReadToItsEnd() throws IOException {
    assertThat(KernelSetting.read(Path.of("/proc/sys/kernel/ostype"))).isEqualTo("Linux");
  }
}
