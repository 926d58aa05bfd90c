package io.cadastre.server.api.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.CallResponse;
import io.cadastre.core.api.proto.Caller;
import io.cadastre.core.api.proto.Exists;
import io.cadastre.core.api.proto.ListMounts;
import io.cadastre.core.api.proto.RequestFrame;
import io.cadastre.core.api.proto.ResponseFrame;
import io.cadastre.core.config.Authentication;
import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.testing.ManualTimeSource;
import io.cadastre.daemon.metrics.Metrics;
import io.cadastre.server.api.call.AuditLog;
import io.cadastre.server.api.call.CallAdmission;
import io.cadastre.server.api.call.CallerResolver;
import io.cadastre.server.api.call.Principal;
import io.cadastre.server.api.call.TestingCallers;
import io.cadastre.server.state.admission.Admission;
import io.cadastre.server.state.admission.Limit;
import io.cadastre.server.state.admission.Permit;
import io.cadastre.server.state.admission.User;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** How much of its clients' calls and answers a master takes into its memory. */
class PipelineLimitsTest {
  private static final int FRAME = 1_000;

  private final ManualTimeSource time = new ManualTimeSource();
  private final List<Runnable> planned = new ArrayList<>();
  private final AuditLog audit = new AuditLog("m1", null);
  private Admission admission;
  private CallAdmission calls;

  @AfterEach
  void close() {
    audit.close();
  }

  private void limit(int slots, Duration wait, Authentication authentication) {
    admission =
        new Admission(
            Limit.CALLS,
            new Admission.Settings(slots, 10_000, wait.toNanos()),
            time,
            new Metrics());
    CallerResolver callers =
        TestingCallers.with(
            Map.of(
                ConfigKeys.SECURITY_AUTHENTICATION,
                authentication.name(),
                ConfigKeys.SECURITY_IMPERSONATORS,
                "gateway"));
    calls = new CallAdmission(admission, callers, audit, 30_000);
  }

  /** No admitted call is answered: the planner keeps what it is given. */
  private PipelineStream stream(
      TestingReader<ResponseFrame> client, int maxOpen, Principal principal) {
    return new PipelineStream(
        client, null, planned::add, Runnable::run, "m1", principal, maxOpen, calls);
  }

  private PipelineStream stream(TestingReader<ResponseFrame> client, int maxOpen) {
    return stream(client, maxOpen, Principal.unproven("test"));
  }

  private static Caller.Builder caller(String user) {
    return Caller.newBuilder().setUser(user);
  }

  private static CallRequest.Builder exists() {
    return CallRequest.newBuilder().setExists(Exists.newBuilder().setPath("/"));
  }

  private int held(String user) {
    return admission.held(new User(user, user.equals("admin")));
  }

  private static RequestFrame frame() {
    RequestFrame.Builder frame = RequestFrame.newBuilder().setCaller(caller("alice"));
    for (int i = 0; i < FRAME; i++) {
      frame.addCalls(exists().setCallId(i));
    }
    return frame.build();
  }

  private static List<CallResponse> answers(TestingReader<ResponseFrame> client) {
    return client.messages.stream().flatMap(m -> m.getResponsesList().stream()).toList();
  }

  @Test
  void aFrameBeyondItsUsersShareIsQueuedAndThenRefused() {
    limit(FRAME, Duration.ofSeconds(5), Authentication.SIMPLE);
    TestingReader<ResponseFrame> first = new TestingReader<>();
    TestingReader<ResponseFrame> second = new TestingReader<>();
    stream(first, FRAME).onNext(frame());
    PipelineStream late = stream(second, FRAME);

    late.onNext(frame());
    assertThat(answers(second)).isEmpty();
    time.advance(Duration.ofSeconds(5));
    calls.sweep();

    assertThat(answers(first)).isEmpty();
    assertThat(answers(second))
        .hasSize(FRAME)
        .allMatch(answer -> answer.getError().getCode().equals("BUSY"));
    assertThat(held("alice")).isEqualTo(FRAME);
    assertThat(audit.activity().report(0).getUsersList())
        .singleElement()
        .matches(row -> row.getUser().equals("alice") && row.getRefusedPerSecond() > 0);
  }

  @Test
  void queuedFramesRunWhenThereIsRoomUnlessTheirClientHasGone() {
    limit(1, Duration.ofSeconds(5), Authentication.SIMPLE);
    Permit taken = takeOne();
    TestingReader<ResponseFrame> gone = new TestingReader<>();
    stream(gone, FRAME).onNext(frame());
    stream(new TestingReader<>(), FRAME)
        .onNext(RequestFrame.newBuilder().setCaller(caller("bob")).addCalls(exists()).build());
    assertThat(planned).isEmpty();

    gone.cancel();
    taken.close();

    assertThat(planned).hasSize(1);
    assertThat(held("bob")).isEqualTo(1);
    assertThat(admission.neediest()).isEmpty();
  }

  private Permit takeOne() {
    return admission.request(
        new User("carol", false),
        1,
        0,
        new Admission.Listener() {
          @Override
          public void admitted(Permit permit) {}

          @Override
          public void refused(MetadataException busy) {
            throw busy;
          }
        });
  }

  @Test
  void eachCallOfAMixedFrameCountsAgainstItsOwnUser() {
    limit(100, Duration.ZERO, Authentication.SIMPLE);
    CallRequest.Builder listMounts =
        CallRequest.newBuilder().setListMounts(ListMounts.getDefaultInstance());

    stream(new TestingReader<>(), FRAME)
        .onNext(
            RequestFrame.newBuilder()
                .setCaller(caller("alice"))
                .addCalls(exists())
                .addCalls(exists().setCaller(caller("bob")))
                .addCalls(listMounts)
                .addCalls(exists().setCaller(caller("admin")))
                .addCalls(listMounts.clone().setCaller(caller("admin")))
                .addCalls(listMounts.clone().setCaller(caller("bob").addGroups("operators")))
                .build());

    assertThat(List.of(held("alice"), held("bob"), held("admin"))).containsExactly(2, 1, 1);
    assertThat(admission.held(User.ADMINISTRATION)).isEqualTo(2);
  }

  @Test
  void onlyAnImpersonatorUsesTheShareOfTheUserThatItNames() {
    limit(100, Duration.ZERO, Authentication.CERTIFICATE);
    RequestFrame asBob =
        RequestFrame.newBuilder().setCaller(caller("bob")).addCalls(exists()).build();

    for (String user : List.of("gateway", "alice")) {
      Principal.Proof proof = new Principal.Proof(user, List.of(), Principal.Kind.USER, null);
      stream(new TestingReader<>(), FRAME, new Principal("test", proof)).onNext(asBob);
    }
    stream(new TestingReader<>(), FRAME).onNext(asBob);

    assertThat(List.of(held("bob"), held("gateway"))).containsExactly(1, 0);
    assertThat(admission.held(User.UNIDENTIFIED)).isEqualTo(2);
  }

  @Test
  void aClientThatReadsNothingIsAskedForNothing() {
    limit(0, Duration.ZERO, Authentication.SIMPLE);
    TestingReader<ResponseFrame> client = new TestingReader<>();
    client.room = 0;
    PipelineStream stream = stream(client, Integer.MAX_VALUE);
    RequestFrame frame = frame();
    long sent = 0;

    while (sent < client.requested && sent < 1_000) {
      stream.onNext(frame);
      sent++;
    }

    assertThat(answers(client)).as("nothing waits on the heap").hasSize((int) sent * FRAME);
    client.room = Integer.MAX_VALUE;
    client.ready();

    assertThat((long) client.requested).isGreaterThan(sent);
    assertThat(answers(client)).hasSize((int) sent * FRAME);
    assertThat(answers(client).stream().mapToLong(CallResponse::getSerializedSize).sum())
        .isBetween(4L << 20, 5L << 20);
  }
}
