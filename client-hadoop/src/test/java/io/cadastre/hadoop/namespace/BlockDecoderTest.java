package io.cadastre.hadoop.namespace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.cadastre.hadoop.http.Json;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.zip.CRC32;
import org.apache.hadoop.fs.LocatedFileStatus;
import org.apache.hadoop.fs.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Decodes the vectors that all clients share. */
class BlockDecoderTest {
  static final java.nio.file.Path VECTORS =
      java.nio.file.Path.of("../core/src/test/resources/blocks-v1");

  private final byte[] response = Files.readAllBytes(VECTORS.resolve("http-response.bin"));
  private final List<String> lines = Files.readAllLines(VECTORS.resolve("entries.ndjson"));

  BlockDecoderTest() throws IOException {}

  private static Map<String, Object> decode(byte[] bytes, List<ListedEntry> entries)
      throws IOException {
    BlockDecoder decoder = new BlockDecoder(new ByteArrayInputStream(bytes));
    Map<String, Object> last = null;
    while (last == null) {
      last = decoder.next(entries);
    }
    return last;
  }

  private static List<Object> all(LocatedFileStatus status) {
    return Arrays.asList(
        status.toString(),
        status.getPath(),
        status.getPath().toUri().toString(),
        status.getLen(),
        Arrays.toString(status.getBlockLocations()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"cadastre:///", "cadastre://my_lake/", "s3a://bucket:9/"})
  void blocksGiveTheSameStatusesAsLines(String uri) throws IOException {
    Path root = new Path(uri);
    List<ListedEntry> entries = new ArrayList<>();

    assertThat(decode(response, entries)).containsEntry("entries", (long) lines.size());

    assertThat(entries).hasSameSizeAs(lines);
    for (int i = 0; i < lines.size(); i++) {
      Entry expected = new Entry(Json.read(lines.get(i)));
      assertThat(all(entries.get(i).status(root))).isEqualTo(all(expected.status(root)));
      assertThat(entries.get(i).path()).isEqualTo(expected.path());
      assertThat(entries.get(i).style.incomplete).isEqualTo(expected.isIncomplete());
    }
  }

  @Test
  void aCutOrDamagedResponseFailsAfterOnlyTrueEntries() throws IOException {
    List<ListedEntry> whole = new ArrayList<>();
    decode(response, whole);
    List<String> paths = whole.stream().map(ListedEntry::path).toList();
    for (int seed = 0; seed < 1_000; seed++) {
      Random random = new Random(seed);
      int at = random.nextInt(response.length);
      byte[] flipped = response.clone();
      flipped[at] ^= (byte) (1 + random.nextInt(255));
      int gap = 1 + random.nextInt(response.length - at);
      byte[] shorter = Arrays.copyOf(response, response.length - gap);
      System.arraycopy(response, at + gap, shorter, at, shorter.length - at);
      for (byte[] damaged : List.of(Arrays.copyOf(response, at), flipped, shorter)) {
        List<ListedEntry> entries = new ArrayList<>();
        assertThatThrownBy(() -> decode(damaged, entries), "seed %d", seed)
            .isInstanceOf(IOException.class);
        assertThat(entries).map(ListedEntry::path).isEqualTo(paths.subList(0, entries.size()));
      }
    }
  }

  @Test
  void aMissingFrameIsNoticedAtTheNextOne() {
    int second = 9 + ByteBuffer.wrap(response).order(ByteOrder.LITTLE_ENDIAN).getInt();
    List<ListedEntry> entries = new ArrayList<>();
    assertThatThrownBy(() -> decode(Arrays.copyOfRange(response, second, response.length), entries))
        .hasMessageContaining("a checksum is wrong");
    assertThat(entries).isEmpty();
  }

  /** A faulty master would send the right checksum. */
  @Test
  void aMalformedFrameIsAnErrorOrHasAllItsEntries() {
    ByteBuffer first = ByteBuffer.wrap(response).order(ByteOrder.LITTLE_ENDIAN);
    int end = 5 + first.getInt(0);
    for (int seed = 0; seed < 3_000; seed++) {
      Random random = new Random(seed);
      byte[] frame = Arrays.copyOf(response, end + Integer.BYTES);
      frame[5 + random.nextInt(end - 5)] = (byte) random.nextInt();
      CRC32 checksum = new CRC32();
      checksum.update(frame, 0, end);
      ByteBuffer.wrap(frame).order(ByteOrder.LITTLE_ENDIAN).putInt(end, (int) checksum.getValue());
      List<ListedEntry> entries = new ArrayList<>();
      Throwable failure =
          catchThrowable(() -> new BlockDecoder(new ByteArrayInputStream(frame)).next(entries));
      if (failure == null) {
        assertThat(entries).as("seed %d", seed).hasSize(first.getInt(5));
      } else {
        assertThat(failure).as("seed %d", seed).isInstanceOf(IOException.class);
      }
    }
  }
}
