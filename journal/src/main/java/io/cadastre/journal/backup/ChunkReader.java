package io.cadastre.journal.backup;

import io.cadastre.journal.snapshot.Sha256;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;

/** Rows of a chunk, each checked before it is handed over. */
final class ChunkReader {
  /** Takes the rows of a chunk, in order. */
  interface Rows {
    void row(byte[] key, byte[] value) throws IOException;
  }

  private final Manifest.Chunk chunk;
  private final byte[] plain;

  /**
   * @param file all of the chunk's file
   * @throws IOException if it is not the file that the manifest names
   */
  ChunkReader(Manifest.Chunk chunk, byte[] file) throws IOException {
    this.chunk = chunk;
    if (file.length != chunk.bytes()) {
      throw new IOException("it has " + file.length + " bytes instead of " + chunk.bytes());
    }
    if (!Sha256.of(file).equals(chunk.id())) {
      throw new IOException("its SHA-256 does not match its name");
    }
    this.plain = ChunkCodec.unpack(file, Math.toIntExact(chunk.plainBytes()));
  }

  void digest(MessageDigest digest) {
    Sha256.update(digest, plain, plain.length);
  }

  /**
   * Hands over every row.
   *
   * @param next the key that the next chunk of the family begins with; null if there is none
   * @throws IOException if they are not the rows that the manifest says, in ascending order
   */
  void read(byte[] next, Rows rows) throws IOException {
    ByteBuffer in = ByteBuffer.wrap(plain);
    byte[] family = chunk.family().storedName().getBytes(StandardCharsets.UTF_8);
    byte[] last = null;
    long count = 0;
    try {
      while (in.hasRemaining()) {
        if (!Arrays.equals(part(in), family)) {
          throw new IOException("it contains a row of another column family");
        }
        byte[] key = part(in);
        byte[] value = part(in);
        if (last != null && Arrays.compareUnsigned(last, key) >= 0) {
          throw new IOException("its rows are out of order");
        }
        if (count++ == 0 && !HexFormat.of().formatHex(key).equals(chunk.firstKey())) {
          throw new IOException("it begins with an unexpected row");
        }
        rows.row(key, value);
        last = key;
      }
    } catch (BufferUnderflowException e) {
      throw new IOException("it ends in the middle of a row", e);
    }
    if (count != chunk.rows() || count == 0) {
      throw new IOException("it has " + count + " rows instead of " + chunk.rows());
    }
    if (next != null && Arrays.compareUnsigned(last, next) >= 0) {
      throw new IOException("its rows overlap those of the next file");
    }
  }

  private static byte[] part(ByteBuffer in) {
    int length = in.getInt();
    if (length < 0 || length > in.remaining()) {
      throw new BufferUnderflowException();
    }
    byte[] part = new byte[length];
    in.get(part);
    return part;
  }
}
