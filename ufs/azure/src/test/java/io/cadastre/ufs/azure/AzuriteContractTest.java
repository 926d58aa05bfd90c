package io.cadastre.ufs.azure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.azure.core.util.BinaryData;
import com.azure.storage.blob.BlobContainerClient;
import com.azure.storage.blob.sas.BlobContainerSasPermission;
import com.azure.storage.blob.sas.BlobServiceSasSignatureValues;
import io.cadastre.core.testing.Needs;
import io.cadastre.core.testing.Tool;
import io.cadastre.ufs.spi.StoreLookup;
import io.cadastre.ufs.spi.UfsStatus;
import io.cadastre.ufs.spi.UnderFileSystem;
import io.cadastre.ufs.spi.UnderFileSystems;
import java.io.IOException;
import java.nio.file.Path;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** The contract on Azurite, which also verifies signatures. */
@EnabledIfSystemProperty(named = "cadastre.stores", matches = Azurite.SELECTED)
@Needs(Tool.AZURITE)
class AzuriteContractTest extends AbstractContainerTest {
  private static Azurite azurite;

  @BeforeAll
  static void start(@TempDir Path directory) throws IOException {
    azurite = new Azurite(directory);
  }

  @AfterAll
  static void stop() {
    azurite.close();
  }

  @Override
  BlobServer server() {
    return azurite;
  }

  @Test
  void snapshotsAndUncommittedBlobsAreNoFiles() {
    writeOutside("f", 1);
    BlobContainerClient bare = azurite.container(container);
    bare.getBlobClient("root/f").createSnapshot();
    writeOutside("f", 2);
    bare.getBlobClient("root/d/unfinished")
        .getBlockBlobClient()
        .stageBlock("AAAA", BinaryData.fromString("x"));
    assertThat(entries("")).extracting(UfsStatus::size).containsExactly(2L);
    assertThat(lookup("d/unfinished")).isEqualTo(StoreLookup.ABSENT);
  }

  @Test
  void aTokenThatOnlyAllowsListingIsEnoughInEverySpelling() {
    file("f");
    String token = token(new BlobContainerSasPermission().setListPermission(true));
    for (String typed :
        List.of(token, "?" + token, "https://acct.blob.core.windows.net/lake?" + token)) {
      try (UnderFileSystem store = open(AzureOptions.SAS_TOKEN, typed)) {
        store.checkMount(false, soon());
        assertThat(store.fileStatus("f", soon()).orThrow()).isPresent();
      }
    }
  }

  @Test
  void wrongCredentialsAreNamedAndNotShown() {
    String token = token(new BlobContainerSasPermission().setReadPermission(true));
    String key = "A" + BlobServer.KEY.substring(1);
    Map.of(AzureOptions.SAS_TOKEN, token, AzureOptions.ACCOUNT_KEY, key)
        .forEach((option, secret) -> {
          try (UnderFileSystem store = open(option, secret)) {
            assertThatThrownBy(() -> store.checkMount(false, soon()))
                .hasMessageContainingAll("status 403", option)
                .hasMessageNotContainingAny("sig=", secret);
          }
        });
  }

  private String token(BlobContainerSasPermission permission) {
    return azurite
        .container(container)
        .generateSas(
            new BlobServiceSasSignatureValues(
                OffsetDateTime.now(ZoneOffset.UTC).plusHours(1), permission));
  }

  private UnderFileSystem open(String option, String secret) {
    return new UnderFileSystems()
        .open(
            BlobServer.uri(container, "root"),
            Map.of(
                AzureOptions.ENDPOINT,
                azurite.endpoint().toString(),
                AzureOptions.HIERARCHICAL,
                "false",
                option,
                secret));
  }
}
