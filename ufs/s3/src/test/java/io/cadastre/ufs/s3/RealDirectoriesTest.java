package io.cadastre.ufs.s3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.ufs.s3.MemoryBucket.Answer;
import io.cadastre.ufs.spi.Finding.Status;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsAttributes;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import io.cadastre.ufs.spi.UfsStep;
import io.cadastre.ufs.spi.UfsStep.Action;
import io.cadastre.ufs.spi.UnderFileSystem;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Changes and lookups in a {@link DirectoryBucket}. */
class RealDirectoriesTest {
  private final MemoryBucket bucket = new MemoryBucket();
  private final DirectoryBucket tree = new DirectoryBucket(bucket);
  @AutoClose private final MemoryS3 s3 = new MemoryS3(bucket);
  @AutoClose private final UnderFileSystem store = s3.open("", Map.of("s3.retries.max", "0"));
  private String position = "";
  private boolean repeated;
  private int requestsPerStep = Integer.MAX_VALUE;
  private String replaced;
  private Predicate<String> deletable = path -> true;

  @BeforeEach
  void start() {
    s3.between(tree);
  }

  private static StoreDeadline soon() {
    return StoreDeadline.afterMillis(60_000);
  }

  private boolean step(Action action) {
    AtomicInteger left = new AtomicInteger(requestsPerStep);
    boolean deletes = action == Action.DELETE;
    UfsStep.Result result =
        store.step(
            new UfsStep(
                action,
                "from",
                deletes ? "" : "to",
                position,
                repeated,
                () -> left.getAndDecrement() > 0,
                replaced,
                deletes ? (path, status) -> deletable.test(path) : null),
            soon());
    position = result.position();
    return result.finished();
  }

  private void finish(Action action) {
    for (int steps = 0; !step(action); steps++) {
      assertThat(steps).isLessThan(20);
    }
  }

  private Set<String> keys() {
    return bucket.objects("").keySet();
  }

  /** More than one step deletes. */
  private void fill(String directory) {
    IntStream.range(1_000, 2_010).forEach(i -> tree.write(directory + i));
  }

  private static void assertFails(Kind kind, String reason, ThrowingCallable call) {
    assertThatThrownBy(call)
        .hasMessageContaining(reason)
        .isInstanceOfSatisfying(UfsException.class, e -> assertThat(e.kind()).isEqualTo(kind));
  }

  @Test
  void aRenameCreatesDirectoriesAndRemovesTheOldOnes() {
    tree.write("from/a", "from/empty/", "from/sub/deep/b");
    store.rename("from", "to", null, soon());
    assertThat(keys())
        .containsExactly("to/", "to/a", "to/empty/", "to/sub/", "to/sub/deep/", "to/sub/deep/b");
  }

  @Test
  void aRepeatedStepAdoptsItsDirectories() {
    tree.write("from/sub/a");
    finish(Action.PREPARE);
    String saved = position;
    finish(Action.COPY);
    position = saved;
    repeated = true;
    finish(Action.COPY);
    finish(Action.DELETE_ORIGINALS);
    assertThat(keys()).containsExactly("to/", "to/sub/", "to/sub/a");
  }

  @Test
  void aRenameKeepsAFileThatItHasNotCopied() {
    tree.write("from/a", "from/other/b", "from/sub/c");
    finish(Action.COPY);
    tree.write("from/sub/late", "from/vacant/");
    finish(Action.DELETE_ORIGINALS);
    assertThat(bucket.objects("from").keySet())
        .containsExactly("from/", "from/sub/", "from/sub/late", "from/vacant/");
  }

  @Test
  void anUndoRemovesItsDirectoriesButNothingOfAnotherProgram() {
    tree.write("from/a", "from/other/b", "from/sub/c");
    finish(Action.COPY);
    tree.write("to/sub/foreign", "to/vacant/");
    finish(Action.DELETE_COPIES);
    assertThat(bucket.objects("to").keySet())
        .containsExactly("to/", "to/sub/", "to/sub/foreign", "to/vacant/");
  }

  @Test
  void anUndoKeepsTheDirectoryThatWasToBeReplaced() {
    tree.write("from/sub/a", "to/");
    replaced = "";
    finish(Action.COPY);
    finish(Action.DELETE_COPIES);
    assertThat(bucket.objects("to").keySet()).containsExactly("to/");
  }

  @Test
  void aFileAtTheDestinationStopsARenameAndSurvivesItsUndo() {
    tree.write("from/a");
    finish(Action.PREPARE);
    tree.write("to");
    assertFails(Kind.EXISTS, "Another program has written", () -> step(Action.COPY));
    finish(Action.DELETE_COPIES);
    assertThat(keys()).containsExactly("from/", "from/a", "to");
  }

  @Test
  void aCheckedDeleteSparesAFileOnALaterPageOfItsDirectory() {
    fill("from/sub/");
    deletable = path -> !path.equals("from/sub/2009");
    assertThat(step(Action.DELETE)).isFalse();
    assertThat(step(Action.DELETE)).isFalse();
    assertThat(keys()).contains("from/sub/2009");
  }

  @Test
  void directoriesThatSpanStepsGoAlsoIfAStepIsRepeated() {
    fill("from/sub/deep/");
    assertThat(step(Action.DELETE)).isFalse();
    // As after a step that has deleted its files, and then lost its leader.
    bucket.objects("from/sub/deep/").keySet().stream().skip(1).forEach(bucket::remove);
    finish(Action.DELETE);
    assertThat(keys()).isEmpty();
  }

  @Test
  void stepsOfOneRequestDeleteDirectoriesThatSpanPages() {
    fill("from/sub/deep/");
    assertThat(step(Action.DELETE)).isFalse();
    requestsPerStep = 1;
    finish(Action.DELETE);
    assertThat(keys()).isEmpty();
  }

  @Test
  void aBatchFindsTheSiblingsOfADirectoryThatBeginLikeIt() {
    tree.write("a/x", "a-b", "a0");
    assertThat(store.statuses(List.of("a", "a-b", "a0"), soon()))
        .containsOnlyKeys("a", "a-b", "a0");
  }

  @Test
  void aSweepFindsTheSiblingsOfADirectoryThatFillsAPage() {
    fill("a/");
    tree.write("a-b/x", "a0/x", "a1", "a2/");
    List<String> present = List.of("a", "a-b", "a0", "a1", "a2", "a/2009", "a-b/x", "a0/x");
    for (int count : List.of(5, present.size())) {
      List<String> paths = new ArrayList<>(present.subList(0, count));
      paths.addAll(List.of("a.", "a3"));
      assertThat(store.statuses(paths, soon())).containsOnlyKeys(present.subList(0, count));
    }
  }

  @Test
  void aNameThatOzoneCannotStoreIsRefusedBeforeAnyChange() {
    tree.write("from/a");
    assertFails(Kind.REFUSED, "colon", () -> store.createFile("a:b", UfsAttributes.NONE, soon()));
    assertFails(Kind.REFUSED, "colon", () -> store.rename("from", "12:00", null, soon()));
    assertFails(Kind.REFUSED, "reserves", () -> store.rename("from", ".snapshot", null, soon()));
    assertThat(keys()).containsExactly("from/", "from/a");
  }

  @Test
  void anOptionNamesOzoneBehindAProxyThatHidesIt() {
    s3.between((request, plain) -> tree.serve(request));
    tree.write("from/a");
    try (UnderFileSystem named =
        s3.open("", Map.of("s3.retries.max", "0", "s3.product", "Ozone"))) {
      assertFails(Kind.REFUSED, "colon", () -> named.rename("from", "12:00", null, soon()));
    }
    assertThatThrownBy(() -> s3.open("", Map.of("s3.product", "minio")))
        .hasMessageContainingAll("s3.product", "auto, ozone, google or other");
  }

  @Test
  void aCheckRemovesTheDirectoriesThatItsKeysHaveCreated() {
    Checked checked = Checked.of("s3://bucket", s3.options(), Checked.run(true));
    assertThat(checked.with(Status.OK)).as("%s", checked).contains("changes", "cleanup");
    assertThat(keys()).isEmpty();
  }

  @Test
  void aCheckOnlyWarnsOfNamesWhoseListingIsRefused() {
    // Ozone repeats one of two names that sort differently in UTF-8 and UTF-16.
    String entry = "<Contents><Key>[^<]*%EF%BD%9E</Key>.*?</Contents>";
    s3.between((request, plain) -> {
      Answer answer = plain.get();
      String body = new String(answer.body(), UTF_8).replaceAll(entry, "$0$0");
      return new Answer(answer.status(), answer.headers(), body.getBytes(UTF_8));
    });
    Checked checked = Checked.of("s3://bucket", s3.options(), Checked.run(true));
    assertThat(checked.failed()).as("%s", checked).isEmpty();
    assertThat(checked.get("key order").detail()).contains("U+FFFF");
  }
}
