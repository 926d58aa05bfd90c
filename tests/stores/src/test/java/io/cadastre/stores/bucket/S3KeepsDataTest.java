package io.cadastre.stores.bucket;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.client.AttributeChanges;
import io.cadastre.client.LoadOptions;
import io.cadastre.core.api.ErrorInfos;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.ufs.s3.BucketMode;
import io.cadastre.ufs.s3.BucketOperation;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Renames and deletes that are refused, or meet another writer, lose no contents and no modes. */
class S3KeepsDataTest extends AbstractMountedBucketTest {

  @ParameterizedTest
  @ValueSource(longs = {3, LARGE})
  void aRefusedCopyKeepsTheDestination(long size) {
    bucket.writeLarge("new", "new", size, Map.of());
    bucket.archive("new");
    start("old");

    assertThat(failure(() -> client.rename("/m/new", "/m/old", true)).code())
        .isEqualTo(ErrorCode.STORE_REFUSED);

    assertThat(files()).containsExactly("new", "old");
    assertThat(object("old").text()).isEqualTo("old");
  }

  @ParameterizedTest
  @ValueSource(longs = {4, LARGE})
  void aReplacedNameIsNeverMissing(long size) {
    bucket.writeLarge("new", "new", size, Map.of());
    start("old");
    List<String> deleted = new CopyOnWriteArrayList<>();
    bucket.observe((key, before, after, request) -> {
      if (after == null) {
        deleted.add(key);
      }
    });

    client.rename("/m/new", "/m/old", true);

    assertThat(deleted).containsExactly("new");
    assertThat(object("old").size()).isEqualTo(size);
  }

  @Test
  void aDirectoryWhoseEntriesAreNotLoadedIsNotReplaced() {
    start("new/a");
    write("old/b", "b");
    client.loadMetadata("/m", LoadOptions.DEFAULT.withForce(true), progress -> {});

    assertThat(failure(() -> client.rename("/m/new", "/m/old", true)).code())
        .isEqualTo(ErrorCode.NOT_EMPTY);

    assertThat(files()).containsExactly("new/a", "old/b");
  }

  @Test
  void anUnwrittenFileReplacesNothing() {
    start("old");
    client.createFile("/m/new");

    assertThat(failure(() -> client.rename("/m/new", "/m/old", true)).code())
        .isEqualTo(ErrorCode.FILE_STATE);

    assertThat(files()).containsExactly("old");
  }

  @Test
  void anUndoKeepsTheEqualObjectsOfAnotherWriter() {
    start("from/a", "from/b", "from/c");
    beforeFirst(
        BucketOperation.COPY_OBJECT,
        () -> {
          write("to/a", "from/a");
          write("to/c", "other");
        });

    MetadataException failure = failure(() -> client.rename("/m/from", "/m/to", false));

    assertThat(files()).containsExactly("from/a", "from/b", "from/c", "to/a", "to/c");
    assertThat(failure.code()).isEqualTo(ErrorCode.ALREADY_EXISTS);
  }

  @Test
  void anUndoFindsCopiesWithNewEtags() {
    bucket.faults().enable(BucketMode.NEW_ETAGS);
    start("from/a", "from/z");
    bucket.archive("from/z");

    assertThat(failure(() -> client.rename("/m/from", "/m/to", false)))
        .hasMessageContaining("was undone");

    assertThat(files()).containsExactly("from/a", "from/z");
  }

  @Test
  void anOriginalThatIsOverwrittenAtTheLastMomentStaysAndIsReported() {
    start("from/a", "from/b");
    beforeFirst(BucketOperation.DELETE_OBJECTS, () -> write("from/b", "newer"));

    String notice = client.rename("/m/from", "/m/to", false).value().getNotice();

    assertThat(files()).containsExactly("from/b", "to/a", "to/b");
    assertThat(notice).endsWith("remain at /m/from: 1");
    assertThat(client.count("/m").value().getFiles()).isEqualTo(3);
  }

  @ParameterizedTest
  @ValueSource(strings = {"d/1000", "d/2050", "d/new"})
  void aCheckedDeleteKeepsWhatIsWrittenAfterItsComparison(String key) {
    start(IntStream.range(1_000, 2_100).mapToObj(i -> "d/" + i).toArray(String[]::new));
    beforeFirst(BucketOperation.DELETE_OBJECTS, () -> write(key, "newer"));

    assertThat(failure(() -> deleteTree("/m/d")).context().get(ErrorInfos.GIVEN_UP)).contains(key);

    assertThat(object(key).text()).isEqualTo("newer");
  }

  @Test
  void aCheckedDeleteKeepsTheFileThatItsDirectoryHides() {
    start("d/a");
    write("d", "hidden");

    deleteTree("/m/d");

    assertThat(files()).containsExactly("d");
    assertThat(client.getStatus("/m/d").value().getSize()).isEqualTo(6);
  }

  @Test
  void aRenameThatCannotDeleteKeepsBothSidesPrivate() {
    start("from/a", "from/private/b");
    giveToAlice("/m/from", 0755);
    giveToAlice("/m/from/private", 0700);
    bucket.faults().denyDelete("from/private/b");

    assertThat(
            failure(() -> client.rename("/m/from", "/m/to", false))
                .context()
                .get(ErrorInfos.GIVEN_UP))
        .contains("destination is complete");

    assertOfAlice("/m/to", 0755);
    assertOfAlice("/m/to/private", 0700);
    assertOfAlice("/m/from", 0700);
    assertThat(client.count("/m").value().getFiles()).isEqualTo(3);
  }

  @Test
  void anUndoThatCannotDeleteKeepsTheCopiesPrivate() {
    start("from/a", "from/z");
    giveToAlice("/m/from", 0750);
    bucket.archive("from/z");
    bucket.faults().denyDelete("to/a");

    failure(() -> client.rename("/m/from", "/m/to", false));

    assertOfAlice("/m/to", 0750);
    assertThat(client.count("/m/to").value().getFiles()).isEqualTo(1);
  }

  @Test
  void aReplacementStaysIfItsOriginalCannotBeDeleted() {
    bucket.faults().enable(BucketMode.NEW_ETAGS);
    start("new", "old");
    giveToAlice("/m/new", 0600);
    bucket.faults().denyDelete("new");

    failure(() -> client.rename("/m/new", "/m/old", true));

    assertThat(bucket.contents("")).isEqualTo(Map.of("new", "new", "old", "new"));
    assertOfAlice("/m/new", 0600);
    assertOfAlice("/m/old", 0600);
  }

  private void giveToAlice(String path, int mode) {
    client.setAttributes(path, AttributeChanges.NONE.owner("alice").mode(mode));
  }

  private void assertOfAlice(String path, int mode) {
    assertThat(client.getStatus(path).value())
        .as(path)
        .extracting(FileStatus::getOwner, FileStatus::getMode)
        .containsExactly("alice", mode);
  }
}
