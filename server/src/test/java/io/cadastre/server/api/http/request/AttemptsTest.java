package io.cadastre.server.api.http.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AttemptsTest {
  /** Makes attempts, each of which fails, as long as they are wanted. */
  private static void repeated(
      CallRequest request, Function<CallRequest, MetadataException> attempt, long endNanos) {
    Attempts attempts = new Attempts(request, endNanos);
    boolean again = true;
    while (again) {
      again = attempts.failed(attempt.apply(attempts.next()));
    }
    throw attempts.failure();
  }

  @ParameterizedTest
  @CsvSource({
    "OUTCOME_UNKNOWN, BUSY, OUTCOME_UNKNOWN",
    "OUTCOME_UNKNOWN, LOCK_TIMEOUT, OUTCOME_UNKNOWN",
    "OUTCOME_UNKNOWN, OPERATION_ID_EXPIRED, OUTCOME_UNKNOWN",
    "OUTCOME_UNKNOWN, ALREADY_EXISTS, ALREADY_EXISTS",
    "NOT_LEADER, BUSY, BUSY"
  })
  void aChangeThatMayHaveTakenEffectIsNeverToldAsFailed(
      ErrorCode first, ErrorCode second, ErrorCode told) {
    Iterator<ErrorCode> answers = List.of(first, second).iterator();
    long end = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);

    assertThatThrownBy(() ->
            repeated(
                CallRequest.getDefaultInstance(),
                request -> {
                  return new MetadataException(answers.next(), "no");
                },
                end))
        .isInstanceOfSatisfying(MetadataException.class, e -> assertThat(e.code()).isEqualTo(told));
  }

  @Test
  void anAttemptAfterOneOfUnknownOutcomeIsNotTheOnlyOne() {
    Iterator<ErrorCode> answers =
        List.of(ErrorCode.NOT_LEADER, ErrorCode.OUTCOME_UNKNOWN, ErrorCode.NOT_FOUND).iterator();
    List<Boolean> onlyAttempt = new ArrayList<>();

    assertThatThrownBy(() ->
            repeated(
                CallRequest.newBuilder().setOnlyAttempt(true).build(),
                request -> {
                  onlyAttempt.add(request.getOnlyAttempt());
                  return new MetadataException(answers.next(), "no");
                },
                System.nanoTime() + TimeUnit.MINUTES.toNanos(1)))
        .isInstanceOf(MetadataException.class);

    assertThat(onlyAttempt).containsExactly(true, true, false);
  }
}
