package io.cadastre.core.json;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.inode.proto.Xattr;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class StatusLinesTest {
  private static final String[] TEXTS = {
    "", "a", "part-00000.parquet", "q\"b\\s\n\t\u0001\u007f", "größe", "\u202e<b>\ud83d\ude00\u200d"
  };
  private static final long[] TIMES = {
    0, 1, 951_782_400_000L, 1_795_266_187_250L, 4_107_542_399_999L, -1, 253_402_300_800_000L
  };

  private final Random random = new Random(24);

  private String text() {
    return TEXTS[random.nextInt(TEXTS.length)];
  }

  private long time() {
    return random.nextBoolean()
        ? TIMES[random.nextInt(TIMES.length)]
        : (long) (random.nextDouble() * 253_402_300_800_000L);
  }

  private FileStatus status(boolean whole) {
    FileStatus.Builder status =
        FileStatus.newBuilder()
            .setId(random.nextLong())
            .setKindValue(1 + random.nextInt(3))
            .setSize(random.nextLong() >>> random.nextInt(64))
            .setOwner(text())
            .setGroup(text())
            .setMode(random.nextInt(010000))
            .setFingerprint(text())
            .setIncomplete(random.nextBoolean())
            .setCreatedMillis(time())
            .setLinkTarget(text())
            .setMtimeZero(random.nextBoolean())
            .setName(text() + "x")
            .setCtimeMillis(time())
            .setChildCount(random.nextInt(20))
            .setChangeIndex(random.nextInt())
            .setSyncedMillis(time())
            .setMountPoint(random.nextBoolean());
    if (random.nextBoolean()) {
      status.setMtimeMillis(time());
    }
    for (int i = random.nextInt(3); i > 0; i--) {
      status.addXattrs(
          Xattr.newBuilder().setName("user." + i).setValue(ByteString.copyFromUtf8(text())));
    }
    if (random.nextInt(4) == 0) {
      status.getAclBuilder().addEntries("user:u" + text() + ":r--").addEntries("group::---");
    } else if (random.nextInt(4) == 0) {
      status.getAclBuilder().setUnreadable("because " + text());
    }
    if (whole) {
      status
          .setPath("/d/" + text() + "/x")
          .setStoreUri(text())
          .setDue(text())
          .setChildrenSyncedMillis(time());
    }
    return status.build();
  }

  @Test
  void eachSelectedFieldHasItsValueAndNoOtherIsWritten() {
    for (int i = 0; i < 500; i++) {
      FileStatus status = status(true);
      List<String> names = EntryFields.NAMES.stream().filter(name -> random.nextBoolean()).toList();
      Map<?, ?> expected =
          (Map<?, ?>) JsonReader.read(StatusJson.of(status, status.getPath()).toString());
      assertThat(expected.keySet()).allMatch(EntryFields.NAMES::contains);
      expected.keySet().removeIf(name -> !name.equals("path") && !names.contains(name));

      byte[] line =
          new StatusLines(EntryFields.of(names)).line(status, status.getPath(), Json.object());

      assertThat(JsonReader.read(new String(line, StandardCharsets.UTF_8))).isEqualTo(expected);
    }
  }

  @Test
  void theLineOfOneStatusIsItsJsonWithFurtherMembers() {
    StatusLines lines = new StatusLines(EntryFields.ALL);
    for (int i = 0; i < 5_000; i++) {
      FileStatus status = status(i % 2 == 0);
      String path = "/" + text();
      Json more = Json.object().put("number", time()).put("text", text()).put("none", null);
      Json expected = StatusJson.of(status, path);
      more.members().forEach(expected::put);

      assertThat(new String(lines.line(status, path, more), StandardCharsets.UTF_8))
          .isEqualTo(expected + "\n");
    }
  }

  @Test
  void timesAreWhatTheJdkFormats() {
    DateTimeFormatter iso =
        DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSS'Z'", Locale.ROOT);
    for (int i = 0; i < 5_000; i++) {
      long millis = time();
      assertThat(Json.utc(millis))
          .isEqualTo(iso.format(Instant.ofEpochMilli(millis).atOffset(ZoneOffset.UTC)));
    }
  }
}
