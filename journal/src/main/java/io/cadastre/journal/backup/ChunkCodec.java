package io.cadastre.journal.backup;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import net.jpountz.lz4.LZ4Compressor;
import net.jpountz.lz4.LZ4Factory;
import net.jpountz.lz4.LZ4FrameInputStream;
import net.jpountz.lz4.LZ4FrameOutputStream;
import net.jpountz.lz4.LZ4FrameOutputStream.BLOCKSIZE;
import net.jpountz.lz4.LZ4FrameOutputStream.FLG.Bits;
import net.jpountz.lz4.LZ4SafeDecompressor;
import net.jpountz.xxhash.XXHash32;
import net.jpountz.xxhash.XXHashFactory;

/** One chunk as a file: a standard LZ4 frame, so that the tool `lz4` unpacks it. Thread-safe. */
final class ChunkCodec {
  // In Java: the native library would have to be unpacked by each process that starts.
  private static final LZ4Factory LZ4 = LZ4Factory.fastestJavaInstance();
  private static final LZ4Compressor COMPRESSOR = LZ4.fastCompressor();
  private static final LZ4SafeDecompressor DECOMPRESSOR = LZ4.safeDecompressor();
  private static final XXHash32 CHECKSUM = XXHashFactory.fastestJavaInstance().hash32();

  /** LZ4 cannot compress by more, so a wrong length in a manifest cannot exhaust the heap. */
  private static final int MAX_RATIO = 255;

  private ChunkCodec() {}

  /** Packs chunks of format 1. Other bytes would defeat the reuse of old chunks. */
  static byte[] pack(byte[] plain, int length) {
    return pack(
        plain,
        length,
        COMPRESSOR,
        BLOCKSIZE.SIZE_4MB,
        Bits.BLOCK_INDEPENDENCE,
        Bits.CONTENT_CHECKSUM,
        Bits.CONTENT_SIZE);
  }

  /** Packs log files. Small blocks need small buffers, and most files are small. */
  static byte[] packLog(byte[] plain, int length) {
    return pack(
        plain,
        length,
        COMPRESSOR,
        BLOCKSIZE.SIZE_256KB,
        Bits.BLOCK_INDEPENDENCE,
        Bits.CONTENT_CHECKSUM,
        Bits.CONTENT_SIZE);
  }

  /** Packs chunks of format 2, without the frame's checksum: two SHA-256 hashes cover the rows. */
  static byte[] packFast(byte[] plain, int length) {
    return pack(
        plain,
        length,
        new NativeCompressor(),
        BLOCKSIZE.SIZE_1MB,
        Bits.BLOCK_INDEPENDENCE,
        Bits.CONTENT_SIZE);
  }

  private static byte[] pack(
      byte[] plain, int length, LZ4Compressor compressor, BLOCKSIZE blocks, Bits... bits) {
    ByteArrayOutputStream packed = new ByteArrayOutputStream(length / 2 + length / 16 + 64);
    try (LZ4FrameOutputStream out =
        new LZ4FrameOutputStream(packed, blocks, length, compressor, CHECKSUM, bits)) {
      out.write(plain, 0, length);
    } catch (IOException e) {
      throw new IllegalStateException("writing to a byte array failed", e);
    }
    return packed.toByteArray();
  }

  /**
   * All of a frame, whatever its length.
   *
   * @throws IOException if the frame is damaged
   */
  static byte[] unpack(byte[] packed) throws IOException {
    try (LZ4FrameInputStream in =
        new LZ4FrameInputStream(new ByteArrayInputStream(packed), DECOMPRESSOR, CHECKSUM, true)) {
      return in.readAllBytes();
    }
  }

  /**
   * The rows.
   *
   * @param length that they must have
   * @throws IOException if the frame is damaged or of another length
   */
  static byte[] unpack(byte[] packed, int length) throws IOException {
    try (LZ4FrameInputStream in =
        new LZ4FrameInputStream(new ByteArrayInputStream(packed), DECOMPRESSOR, CHECKSUM, true)) {
      byte[] plain = new byte[(int) Math.min(length, (long) MAX_RATIO * packed.length)];
      if (in.readNBytes(plain, 0, plain.length) != length || in.read() >= 0) {
        throw new IOException("it does not contain " + length + " bytes");
      }
      return plain;
    }
  }
}
