package io.cadastre.server.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.server.model.BucketCall.Kind;
import io.cadastre.server.model.ConservationChecker.Outcome;
import io.cadastre.server.model.ConservationChecker.Version;
import io.cadastre.server.model.Invariants.Invariant;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Histories that the checker must accept up to their last event, and then reject. */
class ConservationCheckerTest {
  private static final Version X = new Version("x", "1");
  private static final Version COPY_OF_X = new Version("x", "2");
  private static final Version Y = new Version("y", "3");

  private final ConservationChecker checker = new ConservationChecker(new Invariants());

  @BeforeEach
  void fill() {
    checker.changedOutside("a/f", X);
    checker.changedOutside("a/g", Y);
    checker.changedOutside("b/f", X);
  }

  private BucketCall begin(String mount, Kind kind, String path, String destination) {
    BucketCall call = new BucketCall(mount, kind, path, destination);
    checker.begin(call);
    return call;
  }

  private void delete(String mount, String key) {
    checker.changedBy(mount, key, null);
  }

  private static void rejects(Invariant invariant, Runnable event) {
    assertThatThrownBy(event::run)
        .isInstanceOf(Invariants.Broken.class)
        .hasMessageStartingWith(invariant + ":");
  }

  @Test
  void aReplacingRenameDeletesItsDestinationFirst() {
    begin("/m", Kind.REPLACE, "a/f", "a/g");
    rejects(Invariant.REPLACEMENT, () -> delete("/m", "a/g"));
  }

  @Test
  void aReplacementIsTakenBack() {
    begin("/m", Kind.REPLACE, "a/f", "a/g");
    checker.changedBy("/m", "a/g", X);
    rejects(Invariant.REPLACEMENT, () -> delete("/m", "a/g"));
  }

  @Test
  void aRenameOverwritesWithoutBeingAsked() {
    begin("/m", Kind.RENAME, "a", "c");
    checker.changedOutside("c/f", Y);
    rejects(Invariant.CONSERVATION, () -> checker.changedBy("/m", "c/f", X));
  }

  @Test
  void aRenameWritesOtherContents() {
    begin("/m", Kind.RENAME, "a", "c");
    rejects(Invariant.CONSERVATION, () -> checker.changedBy("/m", "c/f", Y));
  }

  @Test
  void aRenameDeletesANewerOriginal() {
    begin("/m", Kind.RENAME, "a", "c");
    checker.changedBy("/m", "c/f", X);
    checker.changedOutside("a/f", Y);
    rejects(Invariant.CONSERVATION, () -> delete("/m", "a/f"));
  }

  @Test
  void anUndoDeletesAnEqualObjectOfAnotherWriter() {
    begin("/m", Kind.RENAME, "a", "c");
    checker.changedBy("/m", "c/g", Y);
    checker.changedOutside("c/f", X);
    delete("/m", "c/g");
    rejects(Invariant.CONSERVATION, () -> delete("/m", "c/f"));
  }

  @Test
  void anUndoDeletesWhatHasReplacedItsCopy() {
    begin("/m", Kind.RENAME, "a", "c");
    checker.changedBy("/m", "c/f", COPY_OF_X);
    checker.changedOutside("c/f", X);
    rejects(Invariant.CONSERVATION, () -> delete("/m", "c/f"));
  }

  @Test
  void anUndoDeletesACopyThatAnotherRenameReliesOn() {
    begin("/m", Kind.RENAME, "a", "c");
    begin("/n", Kind.RENAME, "b", "c");
    checker.changedBy("/m", "c/f", X);
    delete("/n", "b/f");
    rejects(Invariant.CONSERVATION, () -> delete("/m", "c/f"));
  }

  @Test
  void aRenameReliesOnACopyThatWasUndone() {
    begin("/m", Kind.RENAME, "a", "c");
    begin("/n", Kind.RENAME, "b", "c");
    checker.changedBy("/m", "c/f", X);
    delete("/m", "c/f");
    rejects(Invariant.CONSERVATION, () -> delete("/n", "b/f"));
  }

  @Test
  void aCheckedDeleteRemovesANewObject() {
    begin("/m", Kind.DELETE_CHECKED, "a", "");
    checker.namespaceHas("/m", Map.of("a/f", X.fingerprint(), "a/g", Y.fingerprint()));
    checker.changedOutside("a/h", X);
    delete("/m", "a/f");
    rejects(Invariant.COMPARED, () -> delete("/m", "a/h"));
  }

  @Test
  void aCheckedDeleteRemovesARewrittenObject() {
    begin("/m", Kind.DELETE_CHECKED, "a", "");
    checker.namespaceHas("/m", Map.of("a/f", X.fingerprint(), "a/g", Y.fingerprint()));
    checker.changedOutside("a/g", X);
    rejects(Invariant.COMPARED, () -> delete("/m", "a/g"));
  }

  @Test
  void aDeleteRemovesASiblingWithItsPrefix() {
    begin("/m", Kind.DELETE_UNCHECKED, "a", "");
    checker.changedOutside("ab/f", X);
    delete("/m", "a/f");
    rejects(Invariant.CONSERVATION, () -> delete("/m", "ab/f"));
  }

  @Test
  void aDeleteRecursesWithoutBeingAsked() {
    begin("/m", Kind.DELETE, "a", "");
    rejects(Invariant.CONSERVATION, () -> delete("/m", "a/f"));
  }

  @Test
  void aRequestTakesEffectAfterTheResponse() {
    BucketCall call = begin("/m", Kind.DELETE, "a/f", "");
    checker.end(call, Outcome.FAILED);
    rejects(Invariant.FINAL_ANSWERS, () -> delete("/m", "a/f"));
  }

  @Test
  void aFailedDeleteHasRemovedAFileThatNobodyRewrote() {
    BucketCall call = begin("/m", Kind.DELETE_UNCHECKED, "a", "");
    delete("/m", "a/f");
    delete("/m", "a/g");
    checker.changedOutside("a/f", Y);
    assertThatThrownBy(() -> checker.end(call, Outcome.FAILED))
        .hasMessageEndingWith("changed [a/g]");
  }

  @Test
  void aFailedRenameLeavesACopy() {
    BucketCall call = begin("/m", Kind.RENAME, "a", "c");
    checker.changedBy("/m", "c/f", X);
    checker.changedBy("/m", "c/g", Y);
    checker.changedOutside("c/g", Y);
    assertThatThrownBy(() -> checker.end(call, Outcome.FAILED))
        .hasMessageEndingWith("changed [c/f]");
  }

  @Test
  void aFailedRenameHasReplacedItsDestination() {
    BucketCall call = begin("/m", Kind.REPLACE, "a/f", "a/g");
    checker.changedBy("/m", "a/g", X);
    checker.changedOutside("b/g", Y);
    rejects(Invariant.OUTCOMES, () -> checker.end(call, Outcome.FAILED));
  }

  @Test
  void aSuccessfulRenameOmitsAFile() {
    BucketCall call = begin("/m", Kind.RENAME, "a", "c");
    checker.changedBy("/m", "c/f", COPY_OF_X);
    delete("/m", "a/f");
    rejects(Invariant.OUTCOMES, () -> checker.end(call, Outcome.DONE));
  }

  @Test
  void aDirectoryDisappearsWithItsLastFile() {
    BucketCall call = begin("/m", Kind.DELETE, "b/f", "");
    delete("/m", "b/f");
    rejects(Invariant.OUTCOMES, () -> checker.end(call, Outcome.DONE));
  }

  @Test
  void onlyALargeCopyExcusesAChangeThatRunsLongAndOnlyForItsWait() {
    assertThat(ConservationChecker.isOverdue(Duration.ofSeconds(60), 1)).isTrue();
    assertThat(ConservationChecker.isOverdue(Duration.ofSeconds(559), 1_000_000_000)).isFalse();
    assertThat(ConservationChecker.isOverdue(Duration.ofSeconds(560), 1_000_000_000)).isTrue();
  }
}
