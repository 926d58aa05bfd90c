package io.cadastre.ufs.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.cadastre.ufs.objects.ObjectStatus;
import io.cadastre.ufs.s3.MemoryBucket.Answer;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import io.cadastre.ufs.spi.UfsStep;
import io.cadastre.ufs.spi.UfsStep.Action;
import io.cadastre.ufs.spi.UnderFileSystem;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Renames and deletes in steps of a few requests, which are resumed, repeated and undone. */
class StepsTest {
  private static final List<String> NAMES =
      List.of(
          "", "a b", "a+b/", "a+b/c", "line\nbreak", "x\u0001", "\uD83D\uDE00/1", "\uD83D\uDE00/2");

  private final MemoryS3 s3 = new MemoryS3(new MemoryBucket(true, 404));
  private final MemoryBucket bucket = s3.bucket;
  private UnderFileSystem store = s3.open("", Map.of());
  private String position = "";
  private boolean repeated;
  private long kept;

  @AfterEach
  void stop() {
    store.close();
    s3.close();
  }

  private UfsStep.Result step(Action action, int requests) {
    AtomicInteger left = new AtomicInteger(requests);
    String destination = action == Action.DELETE ? "" : "to";
    UfsStep.Result result =
        store.step(
            new UfsStep(
                action, "from", destination, position, repeated, () -> left.getAndDecrement() > 0),
            StoreDeadline.afterMillis(60_000));
    position = result.position();
    kept += result.kept();
    return result;
  }

  /** Returns the number of steps. */
  private int finish(Action action, int requests) {
    int steps = 1;
    while (!step(action, requests).finished()) {
      assertThat(steps++).isLessThan(100);
    }
    return steps;
  }

  private Map<String, String> below(String directory) {
    Map<String, String> objects = new TreeMap<>();
    bucket
        .contents(directory + "/")
        .forEach((key, text) -> objects.put(key.substring(directory.length() + 1), text));
    return objects;
  }

  private Map<String, String> fill() {
    NAMES.forEach(name -> bucket.write("from/" + name, name.endsWith("/") ? "" : name));
    return below("from");
  }

  @Test
  void everyStepCanBeRepeatedFromItsPosition() {
    Map<String, String> objects = fill();
    finish(Action.PREPARE, 1);
    repeated = true;

    for (Action action : List.of(Action.COPY, Action.DELETE_ORIGINALS)) {
      for (boolean finished = false; !finished; ) {
        String saved = position;
        step(action, 1);
        position = saved;
        finished = step(action, 2).finished();
        assertThat(below(action == Action.COPY ? "from" : "to")).isEqualTo(objects);
      }
    }

    assertThat(below("from")).isEmpty();
    assertThat(kept).isZero();
  }

  @Test
  void aStepThatMayNotProceedChangesNothing() {
    Map<String, String> objects = fill();
    for (Action action : List.of(Action.COPY, Action.DELETE)) {
      assertThat(step(action, 0).finished()).isFalse();
    }
    assertThat(below("from")).isEqualTo(objects);
    assertThat(below("to")).isEmpty();
  }

  @Test
  void aDeleteTakesAPageInAStepAndTheMarkerLast() {
    bucket.write("from/", "");
    for (int i = 0; i < 2_500; i++) {
      bucket.write("from/" + i, "x");
    }

    assertThat(step(Action.DELETE, 1).entries()).isEqualTo(999);
    assertThat(below("from")).hasSize(1_502).containsKey("");
    finish(Action.DELETE, 1);

    assertThat(below("from")).isEmpty();
  }

  @Test
  void aDeleteThatIsPartlyDeniedIsNotWorthRepeating() {
    fill();
    bucket.faults().denyDelete("from/a b");

    assertThat(step(Action.DELETE, 9).entries()).isEqualTo(5);
    UfsException failure = catchThrowableOfType(UfsException.class, () -> step(Action.DELETE, 9));

    assertThat(failure.kind()).isEqualTo(Kind.DENIED);
    assertThat(failure.retryable()).isFalse();
  }

  @Test
  void whatOthersWriteAfterTheCopyIsNotDeleted() {
    fill();
    finish(Action.COPY, 9);
    bucket.write("from/a b", "new");
    bucket.write("from/added", "added");

    finish(Action.DELETE_ORIGINALS, 9);

    assertThat(below("from")).isEqualTo(Map.of("a b", "new", "added", "added"));
    assertThat(kept).isEqualTo(2);
  }

  /** The other rename would delete its copy in an undo, and then neither key would exist. */
  @ParameterizedTest
  @ValueSource(strings = {"other", "from"})
  void anEqualCopyOfAnotherRenameProvesNothing(String otherSource) {
    bucket.write("from/a", "a");
    finish(Action.COPY, 9);
    bucket.write("from/0 late", "equal");
    bucket.write("other/0 late", "equal");
    AtomicInteger left = new AtomicInteger(1);
    store.step(
        new UfsStep(Action.COPY, otherSource, "to", "", false, () -> left.getAndDecrement() > 0),
        StoreDeadline.afterMillis(60_000));
    assertThat(below("to")).containsEntry("0 late", "equal");

    finish(Action.DELETE_ORIGINALS, 9);

    assertThat(below("from")).isEqualTo(Map.of("0 late", "equal"));
    assertThat(kept).isEqualTo(1);
  }

  @Test
  void undoingDeletesOnlyCopies() {
    Map<String, String> objects = fill();
    step(Action.COPY, 3);
    bucket.write("to/a+b/c", "other");

    assertThat(catchThrowableOfType(UfsException.class, () -> step(Action.COPY, 9)).kind())
        .isEqualTo(Kind.EXISTS);
    finish(Action.DELETE_COPIES, 9);

    assertThat(below("from")).isEqualTo(objects);
    assertThat(below("to")).isEqualTo(Map.of("a+b/c", "other"));
  }

  /** Returns the number of parts that are copied from now on. */
  private AtomicInteger copyInPartsOfFiveMegabytes() {
    store.close();
    store = s3.open("", Map.of("s3.single.copy.max", "5MB"));
    AtomicInteger parts = new AtomicInteger();
    s3.between((request, bucket) -> {
      parts.addAndGet(request.query().containsKey("partNumber") ? 1 : 0);
      return bucket.get();
    });
    return parts;
  }

  @Test
  void aLargeFileIsCopiedInSeveralSteps() {
    AtomicInteger parts = copyInPartsOfFiveMegabytes();
    String text = "0123456789".repeat(1_200_000);
    bucket.write("from", text);

    finish(Action.PREPARE, 1);
    assertThat(finish(Action.COPY, 2)).isEqualTo(4);
    finish(Action.DELETE_ORIGINALS, 1);

    assertThat(parts).hasValue(3);
    assertThat(bucket.contents("").keySet()).containsExactly("to");
    assertThat(bucket.contents("").get("to").equals(text)).isTrue();
  }

  @Test
  void theLargestObjectHasTheLargestParts() {
    bucket.writeLarge("from/f", "data", 10_000 * (5L << 30), Map.of());

    step(Action.COPY, 1);

    assertThat(step(Action.COPY, 1).bytes()).isEqualTo(5L << 30);
  }

  @Test
  void anOverwriteWithTheSizeAndTimeOfTheCopyIsNotDeleted() {
    copyInPartsOfFiveMegabytes();
    bucket.write("from/large", "x".repeat(6_000_000));
    finish(Action.COPY, 9);
    bucket.write("from/large", "y".repeat(6_000_000));

    finish(Action.DELETE_ORIGINALS, 9);

    assertThat(below("from").keySet()).containsExactly("large");
    assertThat(kept).isEqualTo(1);
  }

  @Test
  void thePositionStopsGrowingAndThenProvesNoFurtherCopy() {
    ObjectStatus copied = new ObjectStatus("a", 1, "e1", null, "");
    ObjectStatus late = new ObjectStatus("b", 1, "e2", null, "");
    StepPosition full = StepPosition.start(Action.COPY, false).withAfter("%".repeat(1_024));
    for (int i = 0; i < CopiedOriginals.MAX_OBJECTS; i++) {
      full = full.withCopied(copied);
    }

    full =
        full.withGroups(
            CopiedGroups.NONE.with(Collections.nCopies(CopiedGroups.MAX_OBJECTS + 1, copied)));

    assertThat(full.groups().count()).isEqualTo(CopiedGroups.MAX_OBJECTS);
    assertThat(full.text()).hasSizeLessThan(UfsStep.MAX_SAVED_POSITION_CHARS);
    assertThat(full.withCopied(late).copied().includes(copied)).isTrue();
    assertThat(full.withCopied(late).copied().includes(late)).isFalse();
  }

  @Test
  void aLateOriginalCostsTheProofOfItsGroupOnly() {
    List<ObjectStatus> originals = new ArrayList<>();
    for (int i = 0; i < 777; i++) {
      originals.add(new ObjectStatus("key " + i, 1, "e", null, ""));
    }
    CopiedGroups saved =
        CopiedGroups.NONE.with(originals.subList(0, 100)).with(originals.subList(100, 777));
    CopiedGroups groups = CopiedGroups.in("fra" + saved.text());
    assertThat(groups.among(originals)).hasSize(777);

    originals.add(300, new ObjectStatus("late", 1, "e", null, ""));

    assertThat(groups.among(originals))
        .hasSize(777 - 250)
        .doesNotContainAnyElementsOf(originals.subList(250, 501));
  }

  @Test
  void aRenameOfAnEarlierReleaseResumesWithoutStamps() {
    List.of("from/a", "from/b", "from/c", "to/a", "to/b")
        .forEach(key -> bucket.write(key, new byte[1]));
    position = "COPY a a ";
    repeated = true;

    finish(Action.COPY, 9);
    finish(Action.DELETE_ORIGINALS, 9);

    assertThat(bucket.contents("").keySet()).containsExactly("to/a", "to/b", "to/c");
  }

  /** Its parts have another size, so continuing it would assemble wrong bytes. */
  @Test
  void anUploadOfAnEarlierReleaseIsAbortedAndBegunAgain() {
    copyInPartsOfFiveMegabytes();
    bucket.write("from/large", "x".repeat(6_000_000));
    step(Action.COPY, 9);
    StepPosition.Upload upload =
        StepPosition.of(new UfsStep(Action.COPY, "from", "to", position, false, () -> true))
            .uploads()
            .get(0);
    String etag = upload.etag().replace("\"", "%22");
    assertThat(position.split(" ", -1)[6]).as("what release 0.2.0 compares").isNotEqualTo(etag);
    position = "COPY   rename--0123456789abcdef to%2Flarge " + upload.id() + " " + etag + " part1";

    finish(Action.COPY, 9);

    assertThat(below("to").equals(below("from"))).isTrue();
    assertThat(bucket.openUploads()).isEmpty();
  }

  @Test
  void anUploadThatIsAlwaysLostIsNotRestartedForever() {
    copyInPartsOfFiveMegabytes();
    bucket.write("from/large", "x".repeat(6_000_000));
    s3.between((request, bucket) ->
        request.operation() == BucketOperation.COMPLETE_UPLOAD
            ? Answer.error(404, "NoSuchUpload")
            : bucket.get());

    assertThat(catchThrowableOfType(UfsException.class, () -> finish(Action.COPY, 9)))
        .hasMessageContaining("NoSuchUpload");
  }

  @Test
  void anUploadWhoseCompletionWasNotSavedIsAdopted() {
    copyInPartsOfFiveMegabytes();
    bucket.write("from/large", "x".repeat(6_000_000));
    bucket.write("from/small", "x");
    step(Action.COPY, 9);
    step(Action.COPY, 9);
    String saved = position;
    assertThat(step(Action.COPY, 9).entries()).isEqualTo(1);

    position = saved;
    repeated = true;
    finish(Action.COPY, 9);
    finish(Action.DELETE_ORIGINALS, 9);

    assertThat(bucket.contents("").keySet()).containsExactly("to/large", "to/small");
  }

  @Test
  void anAdoptedCopyGetsTheTagsThatTheStoreHasDropped() {
    bucket.write("from/f", new byte[1], Map.of("x-amz-tagging", "a=b"));
    s3.between((request, store) -> {
      if (request.operation() == BucketOperation.COPY_OBJECT) {
        request.headers().put("x-amz-tagging-directive", "REPLACE");
      }
      return request.operation() == BucketOperation.PUT_TAGS && !repeated
          ? Answer.error(408, "RequestTimeout")
          : store.get();
    });
    store.close();
    store = s3.open("", Map.of("s3.retries.max", "0"));
    finish(Action.PREPARE, 1);
    assertThat(catchThrowableOfType(UfsException.class, () -> step(Action.COPY, 9))).isNotNull();

    repeated = true;
    finish(Action.COPY, 9);

    assertThat(bucket.object("to/f").orElseThrow().attributes().tags()).containsKey("a");
  }

  @Test
  void undoingAbortsAnUpload() {
    copyInPartsOfFiveMegabytes();
    bucket.write("from/large", "x".repeat(6_000_000));
    step(Action.COPY, 2);
    AtomicInteger aborts = new AtomicInteger();
    s3.between((request, bucket) -> {
      Answer answer = bucket.get();
      aborts.addAndGet(request.query().containsKey("uploadId") && answer.status() == 204 ? 1 : 0);
      return answer;
    });

    finish(Action.DELETE_COPIES, 9);

    assertThat(aborts).hasValue(1);
    assertThat(bucket.contents("").keySet()).containsExactly("from/large");
  }
}
