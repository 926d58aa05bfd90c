package io.cadastre.client;

import static io.cadastre.client.Clients.failureOf;
import static io.cadastre.client.Clients.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.cadastre.core.api.StatusMapper;
import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.api.proto.ListPage;
import io.cadastre.core.api.proto.ListRequest;
import io.cadastre.core.api.proto.ListToken;
import io.cadastre.core.api.proto.ReadLevel;
import io.cadastre.core.api.proto.ServedAt;
import io.cadastre.core.config.ReadFrom;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.testing.ManualTimeSource;
import io.cadastre.core.testing.TestBlocks;
import io.cadastre.core.time.TimeSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Which master a read goes to, and where it goes on; over the wire, against masters of the test.
 */
@Timeout(300)
final class ReplicaReadsTest {
  private static final Duration SOON = Duration.ofMillis(300);
  private static final Operation<FileStatus> STAT = Operation.getStatus("/a", ReadOptions.DEFAULT);

  private final FakeMaster leader = FakeMaster.leader("m1", 1);
  private final FakeMaster two = FakeMaster.follower("m2");
  private final FakeMaster three = FakeMaster.follower("m3");
  private TimeSource time = TimeSource.system();
  private final Map<String, List<ListRequest>> listed = new ConcurrentHashMap<>();
  private final List<AutoCloseable> open = new ArrayList<>(List.of(leader, two, three));

  @BeforeEach
  void prepare() {
    for (FakeMaster master : List.of(leader, two, three)) {
      master.info = master.info.toBuilder().setClusterId("c").build();
      String name = master.info.getNode();
      listed.put(name, new ArrayList<>());
      master.lister =
          (request, out) -> {
            listed.get(name).add(request);
            out.onNext(page(name, true));
            out.onCompleted();
          };
    }
  }

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable each : open) {
      each.close();
    }
  }

  private static ListPage page(String node, boolean last) {
    return TestBlocks.page(FileStatus.newBuilder().setName("x"))
        .setServed(ServedAt.newBuilder().setStateIndex(9).setEpoch(1).setNode(node))
        .setResumeToken(ListToken.newBuilder().setNode(node).setSent(1).build().toByteString())
        .setLast(last)
        .build();
  }

  private MetadataClient client(MetadataClientBuilder builder) {
    MetadataClient client = builder.build();
    open.add(0, client);
    return client;
  }

  /** A client that knows all three masters, and what they do. */
  private MetadataClient client(ReadFrom from) {
    // A master that seems silent is timed anew, and may then lose the reads to the other one.
    return client(from, Duration.ofMinutes(1));
  }

  private MetadataClient client(ReadFrom from, Duration silentAfter) {
    MetadataClient client =
        client(
            Clients.of(leader, two, three)
                .readFrom(from)
                .time(time)
                .silentAfter(silentAfter)
                .probeTimeout(silentAfter.plusSeconds(1)));
    MetadataClient any = client.withReadFrom(ReadFrom.ANY);
    await().until(() -> !any.exists("/begun").served().node().equals("m1"));
    await().until(() -> two.probes.get() > 0 && three.probes.get() > 0);
    // Behind these answers: so the client has made its choice.
    client.admin().nodeInfos();
    List.of(leader, two, three).forEach(master -> master.received.clear());
    return client;
  }

  private static List<CallRequest> received(FakeMaster... masters) {
    return List.of(masters).stream()
        .flatMap(master -> master.calls().stream())
        .map(FakeMaster.Received::call)
        .toList();
  }

  private FakeMaster named(String node) {
    return node.equals("m2") ? two : three;
  }

  private static String listedBy(MetadataClient client) {
    try (ListStream pages = client.list("/d")) {
      return pages.next().served().node();
    }
  }

  @Test
  void byDefaultOthersListAndCountAndTheLeaderDoesTheRest() {
    MetadataClient client = client(ReadFrom.AUTO);
    String replica = listedBy(client);
    assertThat(replica).isNotEqualTo("m1");
    assertThat(failureOf(() -> client.count("/d")).code()).isEqualTo(ErrorCode.INTERNAL);

    client.getStatus("/a");
    client.exists("/a");
    client.createFile("/a");

    assertThat(received(named(replica))).extracting(CallRequest::hasCount).containsExactly(true);
    assertThat(received(named(replica))).allMatch(CallRequest::getAnyMaster);
    assertThat(listed.get(replica)).allMatch(ListRequest::getAnyMaster);
    assertThat(received(leader)).hasSize(3).noneMatch(CallRequest::getAnyMaster);
  }

  @Test
  void allReadsButNoChangeGoToOneOtherMasterOnRequest() {
    MetadataClient client = client(ReadFrom.ANY);
    String replica = client.exists("/a").served().node();
    for (int i = 0; i < 50; i++) {
      assertThat(client.getStatus("/a").served().node()).isEqualTo(replica);
      assertThat(listedBy(client)).isEqualTo(replica);
    }
    assertThat(client.createFile("/a").served().node()).isEqualTo("m1");
    assertThat(received(leader)).hasSize(1).noneMatch(CallRequest::getAnyMaster);
  }

  @Test
  void theLeaderAnswersAllOnRequest() {
    MetadataClient client = client(ReadFrom.LEADER);

    assertThat(listedBy(client)).isEqualTo("m1");
    assertThat(client.exists("/a").served().node()).isEqualTo("m1");
    assertThat(listed.get("m1")).noneMatch(ListRequest::getAnyMaster);
  }

  /** Who gets each error as it is would get that of a follower. */
  @Test
  void whatCannotGoOnElsewhereGoesToTheLeaderUnlessAskedFor() {
    MetadataClient client = client(ReadFrom.AUTO);

    assertThat(listedBy(client.withRetries(false))).isEqualTo("m1");
    listedBy(client.pinnedTo(two.address()));
    assertThat(listed.get("m2")).hasSize(1).noneMatch(ListRequest::getAnyMaster);
    listedBy(client.withReadFrom(ReadFrom.ANY).pinnedTo(three.address()));
    assertThat(listed.get("m3")).hasSize(1).allMatch(ListRequest::getAnyMaster);
  }

  @Test
  void aReadThatIsRefusedGoesToTheNextAndThenToTheLeader() {
    MetadataClient client = client(ReadFrom.ANY);
    String first = client.exists("/a").served().node();
    FakeMaster behind = named(first);
    behind.handler = call -> behind.error(call, ErrorCode.UNAVAILABLE);

    String second = client.exists("/b").served().node();
    assertThat(second).isNotIn(first, "m1");
    assertThat(received(leader)).isEmpty();

    FakeMaster refusing = named(second);
    refusing.follows(leader.address());
    assertThat(client.exists("/c").served().node()).isEqualTo("m1");
    assertThat(received(leader)).hasSize(1);
  }

  @Test
  void aMasterThatRefusedIsReadFromAgainOnceItIsWell() {
    MetadataClient client = client(ReadFrom.ANY);
    String first = client.exists("/a").served().node();
    FakeMaster behind = named(first);
    behind.handler = call -> behind.error(call, ErrorCode.UNAVAILABLE);
    assertThat(client.exists("/b").served().node()).isNotEqualTo(first);
    behind.handler = behind::ok;

    // Else it would have to be the quicker one, too.
    (first.equals("m2") ? three : two).close();

    await().until(() -> client.exists("/c").served().node().equals(first));
  }

  @Test
  void whenTheMasterOfManyReadsDiesTheOtherOneTakesThem() {
    MetadataClient client = client(ReadFrom.ANY);
    FakeMaster first = named(client.exists("/a").served().node());
    first.received.clear();
    first.handler = call -> null;
    List<CompletableFuture<Answer<FileStatus>>> answers =
        client.batch(IntStream.range(0, 200).mapToObj(i -> STAT).toList());
    await().until(() -> first.received.size() == 200);

    first.close();

    answers.forEach(answer -> assertThat(get(answer).served().node()).isNotEqualTo("m1"));
    assertThat(received(leader)).isEmpty();
  }

  @Test
  void whenAllOthersDieTheLeaderTakesTheReadsStepByStep() {
    ManualTimeSource clock = new ManualTimeSource();
    time = clock;
    MetadataClient client = client(ReadFrom.ANY);
    client.batch(IntStream.range(0, 1_000).mapToObj(i -> STAT).toList()).forEach(Clients::get);
    clock.advance(Duration.ofSeconds(1));
    client.batch(IntStream.range(0, 1_000).mapToObj(i -> STAT).toList()).forEach(Clients::get);
    assertThat(received(leader)).isEmpty();
    two.handler = call -> null;
    three.handler = call -> null;
    List<CompletableFuture<Answer<FileStatus>>> answers =
        client.batch(IntStream.range(0, 1_000).mapToObj(i -> STAT).toList());

    two.close();
    three.close();
    // A tenth of the second before, then twice as many each second.
    for (int moved : new int[] {100, 300, 700}) {
      await().until(() -> leader.received.size() >= moved);
      // A round trip, during which further reads would arrive.
      client.admin().quorum();
      assertThat(leader.received).hasSize(moved);
      clock.advance(Duration.ofSeconds(1));
    }
    answers.forEach(answer -> assertThat(get(answer).served().node()).isEqualTo("m1"));
  }

  @Test
  void aFrozenMasterIsLeft() {
    MetadataClient client = client(ReadFrom.ANY, SOON);
    String first = client.exists("/a").served().node();
    named(first).frozen = true;

    assertThat(client.exists("/b").served().node()).isNotIn(first, "m1");
    // It is not asked again before it says what it is.
    for (int i = 0; i < 20; i++) {
      assertThat(client.exists("/c").served().node()).isNotIn(first, "m1");
    }
  }

  @Test
  void aSlowReadIsWaitedForWhileItsMasterIsThere() {
    MetadataClient client = client(ReadFrom.ANY, SOON);
    FakeMaster first = named(client.exists("/a").served().node());
    first.received.clear();
    first.handler = call -> null;
    CompletableFuture<Answer<FileStatus>> answer = client.submit(STAT);
    int probes = first.probes.get();
    await().until(() -> first.probes.get() > probes + 2);

    FakeMaster.Received held = first.calls().get(0);
    first.answer(held, first.ok(held.call()));

    assertThat(get(answer).served().node()).isEqualTo(first.info.getNode());
    assertThat(first.calls()).hasSize(1);
  }

  @Test
  void withoutALeaderTheOthersStillAnswer() {
    leader.close();
    MetadataClient client = client(Clients.of(leader, two, three).readFrom(ReadFrom.ANY));

    assertThat(client.exists("/a").served().node()).isIn("m2", "m3");
    assertThat(listedBy(client)).isIn("m2", "m3");
  }

  @Test
  void whatAllHaveRefusedIsAskedAgainWhileNobodyLeads() {
    MetadataClient client = client(ReadFrom.ANY);
    for (FakeMaster behind : List.of(two, three)) {
      behind.handler =
          call -> {
            behind.handler = behind::ok;
            return behind.error(call, ErrorCode.UNAVAILABLE);
          };
    }
    leader.close();

    assertThat(client.exists("/a").served().node()).isIn("m2", "m3");
    assertThat(received(two, three)).hasSize(3);
  }

  @Test
  void aListingGoesOnWhereItsViewIs() {
    MetadataClient client = client(ReadFrom.AUTO);
    String holder = listedBy(client);
    FakeMaster master = named(holder);
    master.lister =
        (request, out) -> {
          listed.get(holder).add(request);
          out.onNext(page(holder, !request.getResumeToken().isEmpty()));
          if (request.getResumeToken().isEmpty()) {
            out.onError(io.grpc.Status.UNAVAILABLE.asException());
          } else {
            out.onCompleted();
          }
        };
    listed.values().forEach(List::clear);
    ByteString token;
    try (ListStream pages = client.list("/d")) {
      token = pages.next().resumeToken();
      assertThat(pages.next().served().node()).isEqualTo(holder);
    }
    assertThat(listed.get(holder)).hasSize(2);

    // Another process goes on from the token, and knows no master yet.
    MetadataClient other = client(Clients.of(leader, two, three));
    try (ListStream pages = other.list("/d", ListOptions.DEFAULT.withResumeToken(token))) {
      assertThat(pages.next().served().node()).isEqualTo(holder);
    }
    assertThat(listed.get(holder)).hasSize(3);
    assertThat(listed.get("m1")).isEmpty();
  }

  @Test
  void aListingWhoseMasterIsGoneSaysThatItsViewIs() {
    MetadataClient client = client(ReadFrom.AUTO);
    String holder = listedBy(client);
    named(holder).lister = (request, out) -> out.onNext(page(holder, false));
    FakeMaster other = holder.equals("m2") ? three : two;
    other.lister =
        (request, out) -> {
          if (request.getAllowNewerView()) {
            out.onNext(page("other", true).toBuilder().setNewerView(true).build());
            out.onCompleted();
          } else {
            out.onError(
                StatusMapper.toStatus(new MetadataException(ErrorCode.VIEW_EXPIRED, "gone")));
          }
        };
    try (ListStream strict = client.list("/d");
        ListStream lenient = client.list("/d", ListOptions.DEFAULT.withAllowNewerView(true))) {
      strict.next();
      lenient.next();
      named(holder).close();

      assertThat(failureOf(strict::next).code()).isEqualTo(ErrorCode.VIEW_EXPIRED);
      assertThat(lenient.next().newerView()).isTrue();
    }
  }

  @Test
  void aFrozenMasterIsLeftInTheMiddleOfAListing() {
    MetadataClient client = client(ReadFrom.AUTO, SOON);
    String holder = listedBy(client);
    named(holder).lister = (request, out) -> out.onNext(page(holder, false));
    try (ListStream pages = client.list("/d")) {
      pages.next();
      named(holder).frozen = true;

      assertThat(pages.next().served().node()).isNotIn(holder, "m1");
    }
  }

  @Test
  void aSessionGoesOnInAnotherProcess() {
    leader.handler =
        call ->
            leader.ok(call).toBuilder()
                .setServed(ServedAt.newBuilder().setStateIndex(500).setEpoch(3))
                .build();
    MetadataClient writer = client(Clients.of(leader));
    writer.createFile("/a");

    MetadataClient reader =
        client(Clients.of(leader, two, three).readFrom(ReadFrom.ANY).session(writer.session()));
    reader.exists("/a");
    listedBy(reader);

    List<CallRequest> reads = received(leader, two, three).stream().skip(1).toList();
    assertThat(reads)
        .singleElement()
        .matches(read -> read.getReadLevel() == ReadLevel.SESSION)
        .matches(read -> read.getSessionEpoch() == 3 && read.getSessionIndex() == 500);
    List<ListRequest> lists = listed.values().stream().flatMap(List::stream).toList();
    assertThat(lists)
        .singleElement()
        .matches(list -> list.getReadLevel() == ReadLevel.SESSION)
        .matches(list -> list.getSessionEpoch() == 3 && list.getSessionIndex() >= 500)
        .matches(list -> list.getClusterId().equals("c"));
  }

  @Test
  void aPinnedClientLearnsItsClusterForTheSession() {
    MetadataClient pinned = client(Clients.of(leader, two)).pinnedTo(two.address());
    assertThat(pinned.session()).startsWith("s1::0:0:");
    pinned.exists("/a");

    assertThat(pinned.session()).startsWith("s1:c:0:1:");
  }

  @Test
  void readsWithoutOptionsHaveThoseOfTheClient() {
    ReadOptions bounded = ReadOptions.DEFAULT.withBoundMillis(2_000);
    MetadataClient client = client(Clients.of(leader)).withReadOptions(bounded);
    client.exists("/a");
    client.getStatus("/a");
    get(client.async().getStatus("/a"));
    listedBy(client);

    assertThat(received(leader))
        .hasSize(3)
        .allMatch(
            call -> call.getReadLevel() == ReadLevel.BOUNDED && call.getBoundMillis() == 2_000);
    assertThat(listed.get("m1")).allMatch(list -> list.getBoundMillis() == 2_000);
    client.exists("/a", ReadOptions.DEFAULT);
    assertThat(received(leader).get(3).getReadLevel()).isEqualTo(ReadLevel.LINEARIZABLE);
  }
}
