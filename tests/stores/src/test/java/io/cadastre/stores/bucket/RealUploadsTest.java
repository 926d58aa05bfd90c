package io.cadastre.stores.bucket;

import static io.cadastre.stores.bucket.AbstractMountedBucketTest.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.client.FileOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.stores.RealStoreFixture;
import io.cadastre.ufs.s3.RealS3;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What the lookup before each upload guarantees on a real server. */
class RealUploadsTest {
  /** MinIO lists no key below an object, so the commit could not detect the hidden directory. */
  @ParameterizedTest
  @MethodSource(RealS3.SELECTED)
  void anUploadIntoANewDirectoryHidesNoDirectoryOfAnotherProgram(
      RealS3 kind, @TempDir Path directory) {
    try (RealStoreFixture store = new RealStoreFixture(directory.resolve("store"), kind);
        TestMaster master = TestMaster.in(directory).withInMemoryJournal().start()) {
      MetadataClient client = master.client();
      store.write("other", 1);
      client.mount(
          "/m",
          store.uri(),
          MountOptions.DEFAULT.withWritable(true).withProperties(store.options()));
      client.createDirectory("/m/new");
      store.write("new/single/part", 1);
      store.write("new/batch/part", 1);

      FileOptions upload = FileOptions.DEFAULT.withOverwrite(true);
      assertThat(failure(() -> client.createFile("/m/new/single", upload)).code())
          .isEqualTo(ErrorCode.ALREADY_EXISTS);
      assertThat(failure(() -> client.beginUploads(List.of("/m/new/batch"))).code())
          .isEqualTo(ErrorCode.ALREADY_EXISTS);
    }
  }
}
