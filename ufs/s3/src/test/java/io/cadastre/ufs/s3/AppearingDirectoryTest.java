package io.cadastre.ufs.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsAttributes;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsListing;
import io.cadastre.ufs.spi.UfsStatus;
import io.cadastre.ufs.spi.UnderFileSystem;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Another program creates a directory just after the bucket has reported no keys below it. */
class AppearingDirectoryTest {
  private final MemoryBucket bucket = new MemoryBucket();
  private final MemoryS3 server = new MemoryS3(bucket);
  private final UnderFileSystem store = server.open("root", Map.of());

  @AfterEach
  void stop() {
    store.close();
    server.close();
  }

  private static StoreDeadline soon() {
    return StoreDeadline.afterMillis(60_000);
  }

  private void createAfterEachListing(boolean deleteBefore) {
    server.between((request, answer) -> {
      if (!"root/d/".equals(request.query().get("prefix"))) {
        return answer.get();
      }
      if (deleteBefore) {
        bucket.remove("root/d/f");
      }
      MemoryBucket.Answer listed = answer.get();
      bucket.write("root/d/f", "text");
      return listed;
    });
  }

  private List<UfsStatus> firstPage() {
    try (UfsListing listing = store.list("d", null, soon())) {
      return listing.next(soon()).entries();
    }
  }

  @Test
  void aListingFindsItsEntries() {
    createAfterEachListing(false);
    assertThat(firstPage()).extracting(UfsStatus::name).containsExactly("f");
  }

  @Test
  void aFileCanBeCreatedInIt() {
    createAfterEachListing(false);
    store.createFile("d/g", UfsAttributes.NONE, soon());
    assertThat(bucket.object("root/d/g")).isPresent();
  }

  @Test
  void aBucketWhoseListingsAlwaysContradictItsLookupsProvesNoAbsence() {
    createAfterEachListing(true);
    assertThatThrownBy(this::firstPage)
        .isInstanceOfSatisfying(
            UfsException.class, e -> assertThat(e.kind()).isEqualTo(UfsException.Kind.UNKNOWN));
  }
}
