package io.cadastre.server.badinput;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.CallResponse;
import io.cadastre.core.api.proto.Caller;
import io.cadastre.core.api.proto.Exists;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.api.proto.GetStatus;
import io.cadastre.core.api.proto.ListPage;
import io.cadastre.core.api.proto.ListRequest;
import io.cadastre.core.api.proto.ListToken;
import io.cadastre.core.api.proto.RequestFrame;
import io.cadastre.core.api.proto.ResponseFrame;
import io.cadastre.core.block.FrameReader;
import io.cadastre.core.block.Frames;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Resume tokens and frames that nobody would make: answered or refused, never a defect. */
class FuzzedMessagesTest extends RunningMaster {
  private static final int SEEDS = 300;
  private static final Caller ADMIN = Caller.newBuilder().setUser("admin").build();
  private static final Set<String> REFUSALS =
      Set.of("INVALID_ARGUMENT", "INVALID_PATH", "VIEW_EXPIRED");
  private static final Set<Status.Code> ENDS =
      Set.of(Status.Code.OK, Status.Code.INVALID_ARGUMENT, Status.Code.RESOURCE_EXHAUSTED);
  private static final List<String> PARTS =
      List.of("", "/", "full", "below", "file", "..", ".", "\0", "\uffff", "x".repeat(300), "w");

  private Wire wire;

  @BeforeAll
  void connect() {
    wire = new Wire(master.address());
  }

  @AfterAll
  void disconnect() {
    wire.close();
  }

  @Test
  void aResumeTokenIsGoneOnWithOrRefused() throws InvalidProtocolBufferException {
    Set<String> all =
        Set.copyOf(list(ListToken.getDefaultInstance().toByteString(), true).stream().toList());
    for (int seed = 0; seed < SEEDS; seed++) {
      Random random = new Random(seed);
      boolean recursive = random.nextBoolean();
      ListToken token = token(random, recursive);
      ByteString bytes = token.toByteString();
      if (random.nextInt(4) == 0) {
        bytes = ByteString.copyFrom(damaged(bytes.toByteArray(), random));
      }
      assertThat(all).as("seed %d, %s", seed, token).containsAll(list(bytes, recursive));
    }
  }

  private static ListToken token(Random random, boolean recursive) {
    StringBuilder after = new StringBuilder();
    for (int i = random.nextInt(5); i >= 0; i--) {
      after.append(PARTS.get(random.nextInt(PARTS.size()))).append(random.nextBoolean() ? "/" : "");
    }
    return ListToken.newBuilder()
        .setNode(random.nextBoolean() ? "m1" : "m2")
        .setViewId(random.nextInt(3))
        .setPath("/")
        .setRecursive(recursive)
        .setAfter(after.toString())
        .setSent(random.nextInt(10) == 0 ? random.nextLong() : random.nextInt(5))
        .build();
  }

  /** Names of the first page; none if the token is refused. */
  private List<String> list(ByteString token, boolean recursive)
      throws InvalidProtocolBufferException {
    ListPage page =
        ListPage.parseFrom(
            wire.first(
                "cadastre.api.MetadataService/List",
                ListRequest.newBuilder()
                    .setBlockVersion(Frames.VERSION)
                    .setCaller(ADMIN)
                    .setPath("/")
                    .setRecursive(recursive)
                    .setAllowNewerView(true)
                    .setResumeToken(token)
                    .build()
                    .toByteArray()));
    if (page.hasError()) {
      assertThat(REFUSALS).as(page.getError().toString()).contains(page.getError().getCode());
    }
    return FrameReader.entries(page).stream().map(FileStatus::getPath).toList();
  }

  @Test
  void aFrameIsAnsweredOrRefused() throws InvalidProtocolBufferException {
    for (int seed = 0; seed < SEEDS; seed++) {
      Random random = new Random(seed);
      RequestFrame.Builder frame = RequestFrame.newBuilder().setCaller(ADMIN);
      int calls = random.nextInt(40);
      for (int i = 0; i < calls; i++) {
        String path = "/" + PARTS.get(random.nextInt(PARTS.size()));
        CallRequest.Builder call = CallRequest.newBuilder().setCallId(i + 1);
        frame.addCalls(
            random.nextBoolean()
                ? call.setGetStatus(GetStatus.newBuilder().setPath(path))
                : call.setExists(Exists.newBuilder().setPath(path)));
      }
      byte[] whole = frame.build().toByteArray();
      boolean isWhole = random.nextInt(5) == 0;
      try {
        int answers = 0;
        for (byte[] answer :
            wire.stream(
                "cadastre.api.MetadataService/Pipeline",
                isWhole ? whole : damaged(whole, random))) {
          for (CallResponse response : ResponseFrame.parseFrom(answer).getResponsesList()) {
            assertThat(response.getError().getCode()).as("seed %d", seed).isNotEqualTo("INTERNAL");
            answers++;
          }
        }
        if (isWhole) {
          assertThat(answers).as("seed %d", seed).isEqualTo(calls);
        }
      } catch (StatusRuntimeException e) {
        assertThat(ENDS).as("seed %d: %s", seed, e).contains(e.getStatus().getCode());
      }
    }
    assertThat(client.exists("/full").value()).isTrue();
  }

  private static byte[] damaged(byte[] bytes, Random random) {
    byte[] damaged = bytes.clone();
    for (int i = random.nextInt(4); i >= 0 && damaged.length > 0; i--) {
      damaged[random.nextInt(damaged.length)] = (byte) random.nextInt(256);
    }
    return damaged;
  }
}
