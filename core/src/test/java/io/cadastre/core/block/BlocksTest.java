package io.cadastre.core.block;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.ByteString;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.api.proto.ListPage;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeAcl;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.inode.proto.Xattr;
import io.cadastre.core.json.EntryFields;
import io.cadastre.core.json.Json;
import io.cadastre.core.json.StatusJson;
import io.cadastre.core.testing.TestBlocks;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Test;

/** Rows through blocks and frames, and the vectors that the other clients' tests decode too. */
class BlocksTest {
  private static final Path VECTORS = Path.of("src/test/resources/blocks-v1");
  private static final int SEEDS = 300;
  private static final List<String> NAMES =
      List.of("part-0.parquet", "a b", "a%2Fb", "x:y", "ü", "😀", "q?#", "\"\\", "a\nb", "d=1+2");

  /** From one value for all entries, to differences that need eight bytes. */
  private static final long[] SPREADS = {1, 200, 60_000, 1L << 31, 1L << 45};

  private record Row(String name, byte[] bytes) {}

  private static List<Row> rows(Random random, int count) {
    long spread = SPREADS[random.nextInt(SPREADS.length)];
    boolean alike = random.nextBoolean();
    List<Row> rows = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      InodeBody.Builder body = alike ? file(random) : anyBody(random);
      body.setId(1 + i + random.nextLong(spread)).setCreatedMillis(time(random, spread));
      if (body.getKind() != InodeKind.DIRECTORY) {
        body.setSize(random.nextInt(9) == 0 ? Long.MAX_VALUE : random.nextLong(spread));
      }
      byte[] row = InodeRow.encode(time(random, spread), time(random, spread), body.build());
      InodeRow.setChangeIndex(row, 1 + random.nextLong(spread));
      InodeRow.applySyncMark(row, time(random, spread), 1);
      if (body.getKind() == InodeKind.DIRECTORY) {
        InodeRow.applyDirectoryDelta(row, random.nextInt(3), Long.MIN_VALUE, 0);
      }
      rows.add(new Row(i + NAMES.get(random.nextInt(NAMES.size())), row));
    }
    return rows;
  }

  private static long time(Random random, long spread) {
    if (spread < 1L << 31 || random.nextBoolean()) {
      return 1_800_000_000_000L + random.nextLong(spread);
    }
    return List.of(0L, 0L, -1L, -70_000_000_000_000L, 300_000_000_000_000L).get(random.nextInt(5));
  }

  private static InodeBody.Builder file(Random random) {
    return InodeBody.newBuilder()
        .setKind(InodeKind.FILE)
        .setOwner("alice")
        .setGroup("staff")
        .setMode(0644)
        .setMtimeFromStore(true)
        .setFingerprint(List.of("", "7-e/t\0ag", "ÿ" + random.nextInt(99)).get(random.nextInt(3)));
  }

  private static InodeBody.Builder anyBody(Random random) {
    InodeBody.Builder body = file(random);
    InodeAcl.Builder acl = InodeAcl.newBuilder();
    return switch (random.nextInt(9)) {
      case 0 -> body.setKind(InodeKind.DIRECTORY).setMode(01777).clearFingerprint();
      case 1 -> body.setKind(InodeKind.DIRECTORY).clearFingerprint().setMtimeZero(true);
      case 2 -> body.setKind(InodeKind.SYMLINK).setLinkTarget("../t " + random.nextInt(3));
      case 3 -> body.setIncomplete(true).setOwner("bø\"b");
      case 4 -> body.setAcl(acl.addEntries("user:bob:r--").addEntries("group::r--"));
      case 5 -> body.setAcl(acl.setUnreadable("denied"));
      case 6 ->
          body.addXattrs(
              Xattr.newBuilder().setName("user.k").setValue(ByteString.copyFromUtf8("v")));
      default -> body;
    };
  }

  private static EntryBlock block(List<Row> rows) {
    BlockBuilder block = new BlockBuilder();
    rows.forEach(row -> block.add(row.name().getBytes(StandardCharsets.UTF_8), 0, row.bytes()));
    return block.build(true);
  }

  private static List<FileStatus> statuses(List<Row> rows) {
    return rows.stream().map(row -> TestBlocks.status(row.name(), row.bytes())).toList();
  }

  @Test
  void aPageOfAMasterWithoutBlocksIsNotTakenForEmpty() throws Exception {
    // Field 2 with one empty entry.
    ListPage page = ListPage.parseFrom(new byte[] {2 << 3 | 2, 0});

    assertThatThrownBy(() -> FrameReader.entries(page)).hasMessageContaining("upgrade the cluster");
  }

  @Test
  void everySliceDecodesToItsRows() {
    for (int seed = 0; seed < SEEDS; seed++) {
      Random random = new Random(seed);
      List<Row> rows = rows(random, 1 + random.nextInt(seed % 10 == 0 ? 1_000 : 20));
      int from = random.nextBoolean() ? 0 : random.nextInt(rows.size());
      int to = random.nextBoolean() ? rows.size() : from + 1 + random.nextInt(rows.size() - from);

      assertThat(TestBlocks.decoded(new BlockSlice(block(rows), from, to)))
          .as("seed %d", seed)
          .isEqualTo(statuses(rows.subList(from, to)));
    }
  }

  @Test
  void theLinesOfASliceAreTheJsonOfItsStatuses() {
    for (int seed = 0; seed < SEEDS; seed++) {
      Random random = new Random(seed);
      List<Row> rows = rows(random, 2 + random.nextInt(40));
      BlockSlice slice = new BlockSlice(block(rows), random.nextInt(2), rows.size());
      slice = random.nextBoolean() ? slice : slice.withoutChildCounts();
      slice = slice.with(FileStatus.newBuilder().setMountPoint(random.nextBoolean()).build());
      ByteArrayOutputStream out = new ByteArrayOutputStream();

      new LineWriter(out, EntryFields.ALL).write("/d \"1\"/", slice, Integer.MAX_VALUE);

      assertThat(out.toString(StandardCharsets.UTF_8))
          .as("seed %d", seed)
          .isEqualTo(lines(TestBlocks.decoded(slice), entry -> "/d \"1\"/" + entry.getName()));
    }
  }

  @Test
  void linesEndWithTheOneThatFillsTheBuffer() {
    BlockSlice slice = new BlockSlice(block(rows(new Random(1), 20)), 0, 20);
    ByteArrayOutputStream out = new ByteArrayOutputStream();

    int written =
        new LineWriter(out, EntryFields.of(List.of()))
            .write("/" + "d".repeat(1_000) + "/", slice, 2_500);

    assertThat(written).isEqualTo(3);
    assertThat(out.toString(StandardCharsets.UTF_8)).hasLineCount(3);
  }

  @Test
  void aBlockOfLargeEntriesIsFullEarly() {
    BlockBuilder block = new BlockBuilder();
    while (!block.isFull()) {
      InodeBody.Builder link = InodeBody.newBuilder().setKind(InodeKind.SYMLINK);
      link.setLinkTarget(block.count() + "t".repeat(4_000));
      block.add(new byte[] {'l'}, 0, InodeRow.encode(1, 1, link.build()));
    }
    assertThat(block.count()).isBetween(10, 20);
  }

  /** The vectors of a released version never change. The property writes those of a new one. */
  @Test
  void theWriterProducesTheVectors() throws IOException {
    ByteArrayOutputStream http = new ByteArrayOutputStream();
    ByteString.Output grpc = ByteString.newOutput();
    FrameWriter json = FrameWriter.ofFields(http, EntryFields.ALL);
    FrameWriter protobuf = FrameWriter.ofStatuses(grpc);
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    LineWriter lines = new LineWriter(text, EntryFields.ALL);
    int entries = 0;
    Random random = new Random(1);
    for (int i = 0; i < 16; i++) {
      String directory = i == 0 ? "/" : "/t/" + NAMES.get(i % NAMES.size()) + "/";
      List<Row> rows = rows(random, 2 + random.nextInt(10));
      BlockSlice slice = new BlockSlice(block(rows), i % 2, rows.size());
      json.write(directory, slice);
      protobuf.write(directory, slice);
      entries += lines.write(directory, slice, Integer.MAX_VALUE);
    }
    json.writeLast(Json.object().put("end", true).put("entries", entries));
    ListPage page =
        ListPage.newBuilder().setBlocks(grpc.toByteString()).setBlockEntries(entries).build();

    assertVector("entries.ndjson", text.toByteArray());
    assertVector("http-response.bin", http.toByteArray());
    assertVector("grpc-page.bin", page.toByteArray());
  }

  private static void assertVector(String name, byte[] bytes) throws IOException {
    Path file = VECTORS.resolve(name);
    if (Boolean.getBoolean("cadastre.vectors.write") && Files.notExists(file)) {
      Files.write(Files.createDirectories(VECTORS).resolve(name), bytes);
    }
    assertThat(file).hasBinaryContent(bytes);
  }

  private static String lines(List<FileStatus> entries, Function<FileStatus, String> path) {
    return entries.stream()
        .map(entry -> StatusJson.of(entry, path.apply(entry)) + "\n")
        .collect(Collectors.joining());
  }

  private static ListPage vector() throws IOException {
    return ListPage.parseFrom(Files.readAllBytes(VECTORS.resolve("grpc-page.bin")));
  }

  private static List<FileStatus> decode(ListPage page, ByteString blocks) {
    return FrameReader.entries(page.toBuilder().setBlocks(blocks).build());
  }

  @Test
  void theReaderDecodesTheVector() throws IOException {
    assertThat(Files.readString(VECTORS.resolve("entries.ndjson")))
        .isEqualTo(lines(FrameReader.entries(vector()), FileStatus::getPath));
  }

  @Test
  void aCutOrDamagedPageIsAnError() throws IOException {
    ListPage page = vector();
    ByteString whole = page.getBlocks();
    Random random = new Random(1);
    for (int at = 0; at < whole.size(); at++) {
      ByteString start = whole.substring(0, at);
      byte[] flipped = whole.toByteArray();
      flipped[at] ^= (byte) (1 + random.nextInt(255));
      ByteString gap = start.concat(whole.substring(at + 1 + random.nextInt(whole.size() - at)));
      for (ByteString damaged : List.of(start, ByteString.copyFrom(flipped), gap)) {
        assertThatThrownBy(() -> decode(page, damaged), "at %d", at)
            .isInstanceOf(MetadataException.class);
      }
    }
  }

  /** A faulty master would send the right checksum. */
  @Test
  void aMalformedFrameIsAnErrorOrHasAllItsEntries() throws IOException {
    byte[] all = vector().getBlocks().toByteArray();
    ByteBuffer first = ByteBuffer.wrap(all).order(ByteOrder.LITTLE_ENDIAN);
    int end = Frames.HEAD_BYTES + first.getInt(0);
    ListPage page = ListPage.newBuilder().setBlockEntries(first.getInt(Frames.HEAD_BYTES)).build();
    int refused = 0;
    for (int seed = 0; seed < 10 * SEEDS; seed++) {
      Random random = new Random(seed);
      byte[] frame = all.clone();
      frame[Frames.HEAD_BYTES + random.nextInt(first.getInt(0))] = (byte) random.nextInt();
      CRC32 checksum = new CRC32();
      checksum.update(frame, 0, end);
      ByteBuffer.wrap(frame).order(ByteOrder.LITTLE_ENDIAN).putInt(end, (int) checksum.getValue());
      ByteString blocks = ByteString.copyFrom(frame, 0, end + Integer.BYTES);
      Throwable failure =
          catchThrowable(() -> assertThat(decode(page, blocks)).hasSize(page.getBlockEntries()));
      if (failure != null) {
        assertThat(failure).as("seed %d", seed).isInstanceOf(MetadataException.class);
        refused++;
      }
    }
    assertThat(refused).isBetween(1, 10 * SEEDS - 1);
  }
}
