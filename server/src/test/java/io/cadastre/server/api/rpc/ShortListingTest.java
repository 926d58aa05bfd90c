package io.cadastre.server.api.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.cadastre.client.DirectoryOptions;
import io.cadastre.client.FileOptions;
import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.MountOptions;
import io.cadastre.client.Operation;
import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.CallResponse;
import io.cadastre.core.api.proto.Caller;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.api.proto.ListPage;
import io.cadastre.core.api.proto.MetadataServiceGrpc;
import io.cadastre.core.api.proto.RequestFrame;
import io.cadastre.core.api.proto.ResponseFrame;
import io.cadastre.core.api.proto.ShortList;
import io.cadastre.core.api.proto.SyncOptions;
import io.cadastre.core.block.FrameReader;
import io.cadastre.core.block.Frames;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.server.testing.RecordedAudit;
import io.cadastre.server.testing.TestMaster;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Listings that a master serves in one call, and those that it leaves to a stream. */
@Timeout(300)
class ShortListingTest {
  private final RecordedAudit audit = new RecordedAudit();
  private TestMaster master;
  private ManagedChannel channel;

  @BeforeEach
  void start(@TempDir Path directory) {
    master =
        TestMaster.in(directory)
            .caching()
            .withInMemoryJournal()
            .with("cadastre.master.planner.threads", "2")
            .start();
    master.client().createDirectory("/d");
    channel =
        NettyChannelBuilder.forTarget(master.address())
            .usePlaintext()
            .flowControlWindow(64 << 10)
            .maxInboundMessageSize(64 << 20)
            .build();
  }

  @AfterEach
  void stop() {
    channel.shutdownNow();
    master.close();
    audit.close();
  }

  @Test
  void thePageHasTheEntriesOfAStream() throws IOException {
    createFiles(255, 1);
    ListOptions streamed = ListOptions.DEFAULT.withPageEntries(7);

    for (String path : List.of("/", "/d", "/d/f0")) {
      ListPage page = ListPage.parseFrom(call(list(path)).getPage());
      assertThat(page.getLast()).isTrue();
      assertThat(FrameReader.entries(page)).isNotEmpty().isEqualTo(entries(path, streamed));
    }
  }

  @Test
  void aLongListingNeedsAStreamAndIsAuditedOnce() {
    createFiles(256, 1);

    assertNeedsStream(call(list("/d")));
    assertThat(entries("/d", ListOptions.DEFAULT)).hasSize(256);

    call(list("/last"));
    await().until(() -> audited("/last") == 1 && audited("/d") > 0);
    assertThat(audited("/d")).isEqualTo(1);
  }

  @Test
  void largeEntriesNeedAStream() {
    createFiles(100, 1_000);

    assertNeedsStream(call(list("/d")));
    assertThat(entries("/d", ListOptions.DEFAULT)).hasSize(100);
  }

  @Test
  void aDueDirectoryNeedsAStream(@TempDir Path store) throws IOException {
    Files.createFile(store.resolve("old"));
    master.client().mount("/m", store.toUri().toString(), MountOptions.DEFAULT);
    assertNeedsStream(call(list("/m")));
    assertThat(entries("/m", ListOptions.DEFAULT)).hasSize(1);
    assertThat(call(list("/m")).getPage()).as("before the mark is journaled").isNotEmpty();
    Files.createFile(store.resolve("new"));

    CallRequest.Builder always = list("/m");
    always.getListBuilder().setSync(SyncOptions.newBuilder().setIntervalMillis(0));
    assertNeedsStream(call(always));

    assertThat(FrameReader.entries(ListPage.parseFrom(call(list("/m")).getPage())))
        .extracting(FileStatus::getName)
        .containsExactly("old");
  }

  @Test
  void aCallerNeedsPermissionToList() {
    master.client().createDirectory("/closed", DirectoryOptions.DEFAULT.withMode(0711));

    CallResponse response = call(list("/closed").setCaller(Caller.newBuilder().setUser("bob")));

    assertThat(response.getError().getCode()).isEqualTo("PERMISSION_DENIED");
  }

  @Test
  void aCallerNeedsPermissionToReachADirectoryOnAMount(@TempDir Path store) throws IOException {
    Files.createDirectories(store.resolve("closed/open"));
    Files.setPosixFilePermissions(store, PosixFilePermissions.fromString("rwxr-xr-x"));
    Files.setPosixFilePermissions(
        store.resolve("closed"), PosixFilePermissions.fromString("rwx------"));
    master.client().mount("/m", store.toUri().toString(), MountOptions.DEFAULT);
    assertThat(entries("/m", ListOptions.DEFAULT.withRecursive(true))).hasSize(2);
    await().until(() -> !call(list("/m/closed/open")).getPage().isEmpty());

    CallResponse response =
        call(list("/m/closed/open").setCaller(Caller.newBuilder().setUser("bob")));

    assertThat(response.getError().getCode()).isEqualTo("PERMISSION_DENIED");
    assertThatThrownBy(() -> entries("/m/absent", ListOptions.DEFAULT))
        .isInstanceOfSatisfying(
            MetadataException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.NOT_FOUND));
  }

  @Test
  void aMasterKeepsFewPagesForAClientThatDoesNotRead() {
    int calls = 2_000;
    createFiles(50, 1_000);
    RequestFrame.Builder frame = RequestFrame.newBuilder();
    IntStream.range(0, calls).forEach(id -> frame.addCalls(list("/d").setCallId(id)));
    Queue<CallResponse> responses = new ConcurrentLinkedQueue<>();
    ClientCall<RequestFrame, ResponseFrame> pipeline =
        channel.newCall(MetadataServiceGrpc.getPipelineMethod(), CallOptions.DEFAULT);
    pipeline.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(ResponseFrame received) {
            responses.addAll(received.getResponsesList());
          }
        },
        new Metadata());

    pipeline.sendMessage(frame.build());
    await().until(() -> audited("/d") == calls);
    pipeline.request(calls);
    await().until(() -> responses.size() == calls);

    assertThat(responses).allMatch(CallResponse::hasPage);
    assertThat(responses.stream().mapToLong(response -> response.getPage().size()).sum())
        .isBetween(1L << 20, 16L << 20);
  }

  private static void assertNeedsStream(CallResponse response) {
    assertThat(response.getResultCase()).isEqualTo(CallResponse.ResultCase.PAGE);
    assertThat(response.getPage()).isEmpty();
  }

  private long audited(String path) {
    return audit.lines().stream()
        .filter(line -> line.contains("op=list path=" + path + " "))
        .count();
  }

  private void createFiles(int count, int xattrBytes) {
    master
        .client()
        .batch(
            IntStream.range(0, count)
                .mapToObj(i -> Operation.createFile("/d/f" + i, withXattr(i, xattrBytes)))
                .toList())
        .forEach(CompletableFuture::join);
  }

  /** A block has equal attributes only once, so each file gets its own name for one. */
  private static FileOptions withXattr(int file, int bytes) {
    return FileOptions.DEFAULT.withXattrs(
        Map.of("user." + file, ByteString.copyFrom(new byte[bytes])));
  }

  private List<FileStatus> entries(String path, ListOptions options) {
    List<FileStatus> entries = new ArrayList<>();
    try (ListStream pages = master.client().list(path, options)) {
      pages.forEachRemaining(page -> entries.addAll(page.entries()));
    }
    return entries;
  }

  private static CallRequest.Builder list(String path) {
    return CallRequest.newBuilder()
        .setCaller(Caller.newBuilder().setUser("admin"))
        .setList(ShortList.newBuilder().setBlockVersion(Frames.VERSION).setPath(path));
  }

  private CallResponse call(CallRequest.Builder request) {
    return MetadataServiceGrpc.newBlockingStub(channel).call(request.build());
  }
}
