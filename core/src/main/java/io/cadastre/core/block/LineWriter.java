package io.cadastre.core.block;

import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.json.EntryFields;
import io.cadastre.core.json.JsonWriter;
import io.cadastre.core.json.StatusLines;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import tools.jackson.core.JsonGenerator;

/** Writes the entries of blocks as JSON lines. Used by one thread. */
public final class LineWriter {
  private static final byte[] NO_PREFIX = {};

  private final ByteArrayOutputStream out;
  private final StatusLines lines;

  public LineWriter(ByteArrayOutputStream out, EntryFields fields) {
    this.out = out;
    this.lines = new StatusLines(fields);
  }

  /**
   * Writes entries of a slice until the buffer is full, and returns their number. Each line repeats
   * the directory, so it can be a hundred times as large as its entry.
   *
   * @param directory what precedes the names in their paths
   */
  public int write(String directory, BlockSlice slice, int maxBytes) {
    byte[] prefix = directory.getBytes(StandardCharsets.UTF_8);
    EntryBlock block = slice.block();
    EntryBlock.Style style = null;
    int index = slice.from();
    try (JsonGenerator json = JsonWriter.open(out)) {
      for (;
          index < slice.to() && out.size() + json.streamWriteOutputBuffered() < maxBytes;
          index++) {
        if (block.style(index) != style) {
          style = block.style(index);
          lines.load(style.status().concat(slice.extras()).toByteArray());
        }
        for (Column column : Column.ALL) {
          lines.override(column.statusField, block.get(column, index));
        }
        lines.override(
            FileStatus.FINGERPRINT_FIELD_NUMBER, block.fingerprints().utf8(NO_PREFIX, index));
        lines.write(json, block.names().utf8(prefix, index));
      }
    }
    return index - slice.from();
  }
}
