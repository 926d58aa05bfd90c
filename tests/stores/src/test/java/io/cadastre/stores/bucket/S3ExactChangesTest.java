package io.cadastre.stores.bucket;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.cadastre.client.AttributeChanges;
import io.cadastre.client.CallerIdentity;
import io.cadastre.client.DeleteOptions;
import io.cadastre.client.DirectoryOptions;
import io.cadastre.client.FileOptions;
import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.MetadataClient;
import io.cadastre.core.error.MetadataException;
import io.cadastre.ufs.s3.BucketOperation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** On an exact mount, the bucket's checks of a change replace the sync before it. */
class S3ExactChangesTest extends AbstractMountedBucketTest {
  private static final List<String> TREE = List.of("d/file", "d/other", "e/file");
  private static final CallerIdentity ALICE = new CallerIdentity("alice", List.of());
  private static final FileOptions PARENTS = FileOptions.DEFAULT.withParents(true);

  enum Change {
    CREATE((client, top) -> client.createFile(top + "/e/new")),
    CREATE_WITH_PARENTS((client, top) -> client.createFile(top + "/e/new", PARENTS)),
    CREATE_BELOW((client, top) -> client.createFile(top + "/e/new/below", PARENTS)),
    UPLOAD((client, top) -> client.createFile(top + "/e/new", PARENTS.withOverwrite(true))),
    MKDIR((client, top) -> client.createDirectory(top + "/e/new")),
    MKDIRS((client, top) ->
        client.createDirectory(top + "/e/new/below", DirectoryOptions.DEFAULT.withParents(true))),
    DELETE((client, top) -> client.delete(top + "/d/file", DeleteOptions.DEFAULT)),
    DELETE_TREE(
        (client, top) -> client.delete(top + "/d/file", DeleteOptions.DEFAULT.withRecursive(true))),
    RENAME((client, top) -> client.rename(top + "/d/file", top + "/d/new", false)),
    MOVE((client, top) -> client.rename(top + "/d/file", top + "/e/new", false)),
    MOVE_OR_REPLACE((client, top) -> client.rename(top + "/d/file", top + "/e/new", true)),
    REPLACE((client, top) -> client.rename(top + "/d/file", top + "/e/file", true));

    @SuppressWarnings("ImmutableEnumChecker") // The lambdas have no state.
    private final BiConsumer<MetadataClient, String> action;

    Change(BiConsumer<MetadataClient, String> action) {
      this.action = action;
    }
  }

  /** What another program does: it deletes the keys with a minus sign, and writes the others. */
  private static final List<String> OUTSIDE =
      List.of(
          "d/unrelated",
          "d/file",
          "-d/file",
          "-d/file d/file/below",
          "-d/file -d/other",
          "-d/file -d/other d",
          "-d/file d/new",
          "e/file",
          "-e/file",
          "-e/file e",
          "-e/file e/file/below",
          "-e/file e/other",
          "e/new",
          "e/new/",
          "e/new/below",
          "-d/file -d/other -e/file");

  @BeforeEach
  void makeMountExact() {
    master.exact();
  }

  @ParameterizedTest
  @EnumSource
  void aChangeEndsAsItDoesAfterASync(Change change) {
    start();
    int trees = 0;
    for (String outside : OUTSIDE) {
      for (MetadataClient caller : List.of(client, client.withCaller(ALICE))) {
        List<String> expected = run(change, caller, "t" + trees++, outside, true);

        assertThat(run(change, caller, "t" + trees++, outside, false))
            .as("after '%s', by %s", outside, caller == client ? "a superuser" : "alice")
            .isEqualTo(expected);
      }
    }
  }

  /** Returns the result, the bucket's keys and the entries. Alice may change only `d` and `e`. */
  private List<String> run(
      Change change, MetadataClient caller, String tree, String outside, boolean syncsFirst) {
    String top = "/m/" + tree;
    write(tree + "/kept", "");
    TREE.forEach(key -> write(tree + "/" + key, key));
    client.count(top);
    client.setAttributes(top + "/d", AttributeChanges.NONE.mode(0777));
    client.setAttributes(top + "/e", AttributeChanges.NONE.mode(0777));
    for (String key : outside.split(" ", -1)) {
      if (key.startsWith("-")) {
        bucket.remove(tree + "/" + key.substring(1));
      } else {
        write(tree + "/" + key, key.endsWith("/") ? "" : "written outside");
      }
    }
    if (syncsFirst) {
      client.count(top);
    }
    List<String> state = new ArrayList<>();
    try {
      change.action.accept(caller, top);
    } catch (MetadataException e) {
      state.add(e.code().name());
    }
    bucket
        .contents(tree + "/")
        .forEach((key, text) -> state.add(key.substring(tree.length()) + "=" + text));
    try (ListStream pages = client.list(top, ListOptions.DEFAULT.withRecursive(true))) {
      pages.forEachRemaining(page ->
          page.entries()
              .forEach(entry ->
                  state.add(
                      "%s %s %o".formatted(entry.getName(), entry.getOwner(), entry.getMode()))));
    }
    return state;
  }

  /** The bucket holds back each read until all have arrived. */
  @ParameterizedTest
  @CsvSource({
    "CREATE, 2",
    "UPLOAD, 2",
    "CREATE_BELOW, 1",
    "MKDIR, 1",
    "DELETE, 2",
    "RENAME, 2",
    "MOVE, 4",
    "REPLACE, 4"
  })
  void theChecksOfAChangeTakeOneRoundTrip(Change change, int expected) {
    start(TREE.stream().map(key -> "t/" + key).toArray(String[]::new));
    Set<BucketOperation> reads = Set.of(BucketOperation.LIST_OBJECTS, BucketOperation.HEAD_OBJECT);
    CountDownLatch all = new CountDownLatch(expected);
    AtomicInteger checks = new AtomicInteger();
    AtomicBoolean serial = new AtomicBoolean();
    AtomicBoolean changed = new AtomicBoolean();
    s3.between((request, store) -> {
      if (!reads.contains(request.operation())) {
        changed.set(true);
      } else if (!changed.get()) {
        checks.incrementAndGet();
        all.countDown();
        serial.compareAndSet(
            false, !Uninterruptibles.awaitUninterruptibly(all, Duration.ofSeconds(10)));
      }
      return store.get();
    });

    change.action.accept(client, "/m/t");

    assertThat(checks).hasValue(expected);
    assertThat(serial).isFalse();
  }

  @Test
  void aLargeFileThatWasOverwrittenIsRenamed() {
    start("d/other");
    bucket.writeLarge("d/file", "large", LARGE, Map.of());
    client.count("/m");
    write("d/file", "small");

    client.rename("/m/d/file", "/m/d/new", false);

    assertThat(bucket.contents("d/")).containsEntry("d/new", "small").doesNotContainKey("d/file");
  }
}
