package io.cadastre.journal.backup;

import java.nio.ByteBuffer;
import net.jpountz.lz4.LZ4Compressor;
import net.jpountz.lz4.LZ4Factory;

/**
 * LZ4's native compressor, which is three times as fast as the one in Java. The library falls back
 * to Java where it cannot load its native code. Thread-safe.
 *
 * <p>The bytes pass through direct buffers. Native code would pin an array, which blocks the
 * parallel garbage collector.
 */
final class NativeCompressor extends LZ4Compressor {
  private final LZ4Compressor compressor = LZ4Factory.fastestInstance().fastCompressor();

  /** The input, followed by the output. */
  private static final ThreadLocal<ByteBuffer> STAGING =
      ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(0));

  @Override
  public int compress(byte[] src, int srcOff, int srcLen, byte[] dest, int destOff, int maxLen) {
    if (STAGING.get().capacity() < srcLen + maxLen) {
      STAGING.set(ByteBuffer.allocateDirect(2 * Math.max(srcLen, maxLen)));
    }
    ByteBuffer staging = STAGING.get().put(0, src, srcOff, srcLen);
    int length = compress(staging, 0, srcLen, staging, srcLen, maxLen);
    staging.get(srcLen, dest, destOff, length);
    return length;
  }

  @Override
  public int compress(
      ByteBuffer src, int srcOff, int srcLen, ByteBuffer dest, int destOff, int maxLen) {
    return compressor.compress(src, srcOff, srcLen, dest, destOff, maxLen);
  }
}
