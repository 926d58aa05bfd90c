package io.cadastre.server.namespace;

import static io.cadastre.server.namespace.TwoUsers.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.inode.proto.InodeKind;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InvalidateTest {
  private TwoUsers users;

  @BeforeEach
  void start(@TempDir Path directory) {
    users = new TwoUsers(directory);
    users.cache();
    users.directory("d", "alice", 0755);
    Stream.of("d/gone", "d/file", "d/sub/old").forEach(path -> users.store.write(path, 1));
    users.mount();
    users.load();
    users.store.remove("d/gone");
    Stream.of("d/new", "d/other", "d/sub/new").forEach(path -> users.store.write(path, 1));
  }

  @AfterEach
  void stop() {
    users.close();
  }

  private List<String> files() {
    List<String> files = new ArrayList<>();
    try (ListStream pages = users.admin.list("/m/d", ListOptions.DEFAULT.withRecursive(true))) {
      pages.forEachRemaining(page ->
          page.entries().stream()
              .filter(entry -> entry.getKind() == InodeKind.FILE)
              .forEach(entry -> files.add(entry.getPath().substring("/m/d/".length()))));
    }
    return files;
  }

  @Test
  void onlyTheReportedPathsAreSynced() {
    users.store.remove("d/file");
    users.store.write("d/file/below", 1);
    users.alice.invalidate(List.of("/m/d/gone", "/m/d/new", "/m/d/file/below"), false);
    assertThat(files()).containsExactlyInAnyOrder("file/below", "new", "sub/old");
  }

  @Test
  void aDirectoryIsListedAgainAndItsSubtreeOnlyOnRequest() {
    users.alice.invalidate(List.of("/m/d"), false);
    assertThat(files()).containsExactly("file", "new", "other", "sub/old");
    users.admin.invalidate(List.of("/"), true);
    assertThat(files()).contains("sub/new");
  }

  @Test
  void aRefusedCallInvalidatesNothing() {
    assertThat(failure(() -> users.bob.invalidate(List.of("/m/d/new"), false)).code())
        .isEqualTo(ErrorCode.PERMISSION_DENIED);
    assertThat(failure(() -> users.alice.invalidate(List.of("/m/d/new", "/d/new"), false)))
        .hasMessageContaining("/d/new is not on a mount");
    assertThat(failure(() -> users.admin.invalidate(Collections.nCopies(1_001, "/m/d/new"), false)))
        .hasMessageContaining("1 to 1000");
    assertThat(files()).containsExactly("file", "gone", "sub/old");
  }
}
