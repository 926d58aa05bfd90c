package io.cadastre.journal.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A log of ten segments of 100 bytes each, of which two are configured to be retained. */
class LogHoldTest {
  private static final UUID GROUP = new UUID(1, 2);

  @TempDir Path directory;

  private LogHold hold(long entriesPerSegment) throws IOException {
    Path current = Files.createDirectories(directory.resolve(GROUP + "/current"));
    for (long start = 0; start < 10 * entriesPerSegment; start += entriesPerSegment) {
      Files.write(
          current.resolve("log_" + start + "-" + (start + entriesPerSegment - 1)), new byte[100]);
    }
    return new LogHold(directory, GROUP, 200);
  }

  @ParameterizedTest
  @CsvSource({
    // wanted, spare disk, first retained entry
    "100,  5000, 80",
    "600,  5000, 40",
    "5000, 5000, 0",
    "5000, -300, 30",
    "5000, -5000, 80"
  })
  void anUnreachableMemberGetsWhatTheStoreCallsForAndTheDiskAllows(
      long wanted, long spare, long start) throws IOException {
    LogHold hold = hold(10);
    hold.scale(() -> wanted, () -> spare);

    assertThat(hold.startIndex()).isEqualTo(start);
  }

  @Test
  void theHoldDoesNotGrowToMoreEntriesThanTheHeapCanIndex() throws IOException {
    long entries = 1L << 40;
    LogHold hold = hold(entries);
    hold.scale(() -> 5_000, () -> 5_000);

    assertThat(hold.startIndex()).isEqualTo(8 * entries);
  }

  @ParameterizedTest
  @CsvSource({"5000, 15", "-300, 30", "-5000, 80"})
  void aFetchingMemberGetsAllThatTheDiskAllows(long spare, long start) throws IOException {
    LogHold hold = hold(10);
    hold.scale(() -> 0, () -> spare);
    hold.fetching("m3", 15, 50);

    assertThat(hold.neededIndex(99, List.of())).isEqualTo(start);
  }

  @Test
  void theHoldFollowsAMasterThatReplaysTheLogUnderANewRaftId() throws IOException {
    LogHold hold = hold(10_000);
    hold.fetching("m3", 15_000, 100);

    assertThat(hold.neededIndex(99_000, List.of(commit("m3", 5), commit("m3.2", 40_000))))
        .isEqualTo(40_000);
    assertThat(hold.neededIndex(99_000, List.of(commit("m3.2", 98_900)))).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void theArchiveIsBehindWhenItsBacklogFillsHalfOfItsHold() throws IOException {
    ArchiveHold archive = new ArchiveHold(hold(10));
    archive.begin(800, () -> false);

    archive.archived(58);
    assertThat(archive.isHalfFull()).isTrue();
    archive.archived(59);
    assertThat(archive.isHalfFull()).isFalse();
  }

  private static CommitInfoProto commit(String raftId, long index) {
    return CommitInfoProto.newBuilder()
        .setServer(RaftPeerProto.newBuilder().setId(ByteString.copyFromUtf8(raftId)))
        .setCommitIndex(index)
        .build();
  }
}
