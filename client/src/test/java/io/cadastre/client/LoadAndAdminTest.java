package io.cadastre.client;

import static io.cadastre.client.Clients.failureOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.core.api.ErrorInfos;
import io.cadastre.core.api.proto.ClusterReport;
import io.cadastre.core.api.proto.LoadMetadataProgress;
import io.cadastre.core.api.proto.ManageRequest;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(300)
final class LoadAndAdminTest {
  private final FakeMaster one = FakeMaster.leader("m1", 1);
  private final FakeMaster two = FakeMaster.follower("m2");

  @AfterEach
  void stop() {
    one.close();
    two.close();
  }

  private static LoadMetadataProgress progress(long files, boolean finished) {
    return LoadMetadataProgress.newBuilder().setFiles(files).setFinished(finished).build();
  }

  @Test
  void aChangeOfPeersIsRetriedAsIdempotentAfterALostResponse() {
    List<Boolean> retries = new CopyOnWriteArrayList<>();
    one.manager =
        (request, out) -> {
          retries.add(request.getIdempotent());
          if (retries.size() == 1) {
            out.onError(Status.UNAVAILABLE.asException());
          } else {
            out.onNext(ClusterReport.getDefaultInstance());
            out.onCompleted();
          }
        };
    try (MetadataClient client = Clients.of(one).build()) {
      client.admin().clusters(ManageRequest.newBuilder().setForget("paris").build());
    }
    assertThat(retries).containsExactly(false, true);
  }

  @Test
  void progressIsToldAndTheSummaryReturned() {
    one.loader =
        (request, out) -> {
          assertThat(request.getForce()).isTrue();
          out.onNext(progress(10, false));
          out.onNext(progress(25, true));
          out.onCompleted();
        };
    List<Long> told = new ArrayList<>();
    try (MetadataClient client = Clients.of(one).build()) {
      LoadMetadataProgress last =
          client.loadMetadata(
              "/d", LoadOptions.DEFAULT.withForce(true), p -> told.add(p.getFiles()));

      assertThat(told).containsExactly(10L, 25L);
      assertThat(last.getFiles()).isEqualTo(25);
    }
  }

  @Test
  void aLoadThatKeepsBreakingOffIsStartedFourTimesAndADryRunOnce() {
    AtomicInteger starts = new AtomicInteger();
    one.loader =
        (request, out) -> {
          starts.incrementAndGet();
          out.onNext(progress(10, false));
          out.onError(Status.UNAVAILABLE.asException());
        };
    try (MetadataClient client = Clients.of(one).build()) {
      MetadataException error =
          failureOf(() -> client.loadMetadata("/d", LoadOptions.DEFAULT, p -> {}));

      assertThat(error.code()).isEqualTo(ErrorCode.UNAVAILABLE);
      assertThat(error).hasMessageContaining("run it again");
      assertThat(starts.getAndSet(0)).isEqualTo(4);

      failureOf(() -> client.loadMetadata("/d", LoadOptions.DEFAULT.withDryRun(true), p -> {}));
      assertThat(starts).hasValue(1);
    }
  }

  @Test
  void aRequestWithoutAnOperationIdIsNotRepeatedAfterATimeoutOrAnUnknownOutcome() {
    for (ErrorCode code : List.of(ErrorCode.DEADLINE_EXCEEDED, ErrorCode.OUTCOME_UNKNOWN)) {
      AtomicInteger attempts = new AtomicInteger();
      one.loader =
          (request, out) -> {
            if (attempts.incrementAndGet() == 1) {
              MetadataException error = new MetadataException(code, "first attempt");
              out.onNext(
                  LoadMetadataProgress.newBuilder().setError(ErrorInfos.toProto(error)).build());
            } else {
              out.onNext(progress(3, true));
            }
            out.onCompleted();
          };
      try (MetadataClient client = Clients.of(one).build()) {
        assertThat(failureOf(() -> client.loadMetadata("/d", LoadOptions.DEFAULT, p -> {})).code())
            .isEqualTo(code);
      }
    }
  }

  @Test
  void aLoadThatWasRefusedGoesToTheLeader() {
    one.loader =
        (request, out) -> {
          one.follows(two.address());
          two.leads(2);
          out.onNext(
              LoadMetadataProgress.newBuilder()
                  .setError(ErrorInfos.toProto(new MetadataException(ErrorCode.NOT_LEADER, "no")))
                  .build());
          out.onCompleted();
        };
    two.loader =
        (request, out) -> {
          out.onNext(progress(3, true));
          out.onCompleted();
        };
    try (MetadataClient client = Clients.of(one, two).build()) {
      assertThat(client.loadMetadata("/d", LoadOptions.DEFAULT, p -> {}).getFiles()).isEqualTo(3);
    }
  }

  @Test
  void everyMasterIsAskedAtOnceAndAFrozenOneIsReported() {
    try (FrozenPort frozen = new FrozenPort();
        MetadataClient client =
            Clients.of(one.address(), frozen.address(), two.address())
                .callTimeout(Clients.NEVER)
                .probeTimeout(Duration.ofMillis(300))
                .build()) {
      // On a busy machine the first probe of a healthy master may time out too.
      List<NodeAnswer> answers =
          await()
              .until(
                  client.admin()::nodeInfos,
                  all -> all.get(0).info().isPresent() && all.get(2).info().isPresent());

      assertThat(answers)
          .extracting(NodeAnswer::master)
          .containsExactly(one.address(), frozen.address(), two.address());
      assertThat(answers.get(0).info().orElseThrow().getRole()).isEqualTo("LEADER");
      assertThat(answers.get(1).error().orElseThrow().code())
          .isEqualTo(ErrorCode.DEADLINE_EXCEEDED);
      assertThat(answers.get(2).info().orElseThrow().getRole()).isEqualTo("FOLLOWER");
    }
  }

  @Test
  void whoeverAsksAClosedClientIsAnswered() {
    MetadataClient client = Clients.of(one, two).probeTimeout(Duration.ofMillis(300)).build();
    client.close();

    assertThat(client.admin().nodeInfos())
        .hasSize(2)
        .allMatch(answer -> answer.error().orElseThrow().code() == ErrorCode.UNAVAILABLE);
  }

  @Test
  void theQuorumIsAskedFromWhoeverLeads() {
    try (MetadataClient client = Clients.of(one, two).silentAfter(Duration.ofMillis(100)).build()) {
      assertThat(client.admin().quorum().getLeader()).isEqualTo("m1");
      one.frozen = true;
      two.leads(2);

      assertThat(client.admin().quorum().getLeader()).isEqualTo("m2");
    }
  }

  @Test
  void wrongSettingsAreNamed() {
    assertThat(failureOf(() -> Clients.of("localhost").build()))
        .hasMessageContaining("host:port expected, got 'localhost'");
    assertThat(failureOf(() -> Clients.of("h:99999").build())).hasMessageContaining("65535");
    assertThat(failureOf(() -> MetadataClient.builder().build())).hasMessageContaining("masters");
    assertThat(failureOf(() -> Clients.of("h:1").callTimeout(Duration.ZERO).build()).context())
        .containsEntry("field", "callTimeout");
    assertThat(failureOf(() -> Clients.of("h:1").maxFrameCalls(4_097).build()).context())
        .containsEntry("field", "maxFrameCalls");
    assertThat(failureOf(() -> Clients.of("h:1").maxOutstanding(0).build()).context())
        .containsEntry("field", "maxOutstanding");
  }
}
