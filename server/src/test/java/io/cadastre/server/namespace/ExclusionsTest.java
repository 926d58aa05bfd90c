package io.cadastre.server.namespace;

import static io.cadastre.server.namespace.TwoUsers.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.client.CompleteOptions;
import io.cadastre.client.DeleteOptions;
import io.cadastre.client.FileOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountChanges;
import io.cadastre.core.api.ErrorInfos;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.testing.StoreOperation;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ExclusionsTest {
  private TwoUsers users;
  private MetadataClient admin;

  @BeforeEach
  void start(@TempDir Path directory) {
    users = new TwoUsers(directory);
    admin = users.admin;
    Stream.of("d/file", "d/.snapshot/monday/file", "d/my notes", "d/x.tmp.1")
        .forEach(path -> users.store.write(path, 1));
    users.mount();
  }

  @AfterEach
  void stop() {
    users.close();
  }

  /** Returns the warnings. */
  private String exclude(String names) {
    return admin
        .updateMount("/m", MountChanges.NONE.withSet(Map.of("exclude", names)))
        .value()
        .getNotice();
  }

  private long files() {
    return admin.count("/m").value().getFiles();
  }

  @Test
  void anExcludedDirectoryCostsNoRequest() {
    exclude(" .snapshot/ , \"my notes\";*.tmp*,");
    users
        .store
        .faults()
        .on(StoreOperation.LIST, StoreOperation.STATUS)
        .under("d/.snapshot")
        .fail(UfsException.Kind.UNKNOWN);
    assertThat(admin.exists("/m/d/.snapshot/monday").value()).isFalse();
    assertThat(files()).isEqualTo(1);

    users.store.faults().clear();
    admin.updateMount("/m", MountChanges.NONE.withRemove(List.of("exclude")));
    assertThat(files()).isEqualTo(4);
  }

  @Test
  void refusalsNameTheOption() {
    exclude(".snapshot");
    users.load();
    assertThat(
            failure(() ->
                admin.createFile("/m/d/.snapshot/new", FileOptions.DEFAULT.withParents(true))))
        .hasMessageContaining("option 'exclude'");
    assertThat(failure(() -> admin.rename("/m/d/file", "/m/.snapshot", false)))
        .hasMessageContaining("option 'exclude'");
    DeleteOptions recursive = DeleteOptions.DEFAULT.withRecursive(true);
    assertThat(failure(() -> admin.delete("/m/d", recursive)))
        .hasMessageContaining("d/.snapshot is excluded");
    assertThat(users.store.exists("d/file")).isTrue();
    admin.delete("/m/d", recursive.withUnchecked(true));
    assertThat(users.store.exists("d")).isFalse();
  }

  @Test
  void aDirectoryWithOnlyExcludedEntriesIsNotSaidToNeedASync() {
    users.store.write("e/.snapshot/file", 1);
    exclude(".snapshot");
    users.load();
    admin.createDirectory("/m/new");
    for (Runnable refused :
        List.<Runnable>of(
            () -> admin.delete("/m/e", DeleteOptions.DEFAULT),
            () -> admin.rename("/m/new", "/m/e", true))) {
      assertThat(failure(refused::run))
          .hasMessageContaining("the mount excludes (.snapshot)")
          .hasMessageNotContaining("load-metadata");
    }
  }

  @Test
  void noPatternExcludesTheFileThatReplacesAnother() {
    assertThat(exclude("*.tmp,.*")).contains("Hadoop trash");
    String temporary = "/m/d/.cadastre-" + UUID.randomUUID() + ".tmp";
    admin.createFile(temporary, FileOptions.DEFAULT);
    assertThat(failure(() -> admin.createFile("/m/d/other.tmp", FileOptions.DEFAULT)).context())
        .containsEntry(ErrorInfos.EXCLUDED, "*.tmp,.*");
  }

  @Test
  void aFileThatIsExcludedWhileItIsWrittenLeavesWhenItIsComplete() {
    admin.createFile("/m/d/late", FileOptions.DEFAULT);
    users.store.write("d/late", 1);
    exclude("late");
    users.load();
    admin.completeFile("/m/d/late", CompleteOptions.DEFAULT);
    assertThat(admin.exists("/m/d/late").value()).isFalse();
  }

  @Test
  void namesMayBeTheLinesOfAFile() {
    users.store.write("#recycle/file", 1);
    assertThat(
            exclude(
                "\ufeff# the filer's own\r\n.snapshot\r\n\r\n#recycle\r*.tmp*,\n\"my notes\"\n"))
        .isEmpty();
    assertThat(files()).isEqualTo(1);
  }

  @Test
  void aLiteralNameThatLooksLikeSomethingElseGetsAWarning() {
    Map.of(
            "\".snapshot,_temporary\"", "remove the quotes",
            "*.tmp,!keep.tmp", "!keep.tmp is a literal name",
            ".*\\.tmp", "regular expression",
            "^tmp", "regular expression",
            "cache/", "also excludes files")
        .forEach((names, warning) -> assertThat(exclude(names)).contains("exclude", warning));
    assertThat(exclude("$RECYCLE.BIN,*_$folder$,.*.crc,'!x',\"a,b\"")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"d/.snapshot", "*", "..", ".snapshot _temporary", "a\tb", "*.{tmp,bak}", "part-?"})
  void aValueThatWouldNotMeanWhatItSaysIsRefused(String names) {
    assertThat(failure(() -> exclude(names))).hasMessageContaining("option exclude");
  }
}
