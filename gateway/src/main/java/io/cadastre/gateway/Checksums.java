package io.cadastre.gateway;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Base64;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import java.util.zip.Checksum;

/** S3's checksum algorithms, by their names in {@code x-amz-checksum-NAME}. */
final class Checksums {
  static final String HEADER_PREFIX = "x-amz-checksum-";

  private Checksums() {}

  static MessageDigest digest(String name) {
    try {
      return switch (name) {
        case "crc32" -> new Crc(new CRC32(), Integer.BYTES);
        case "crc32c" -> new Crc(new CRC32C(), Integer.BYTES);
        case "crc64nvme" -> new Crc(new Crc64Nvme(), Long.BYTES);
        case "md5", "sha1", "sha256", "sha512" -> MessageDigest.getInstance(name);
        default -> throw S3Error.unsupported("the checksum algorithm " + name);
      };
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Whether this lower-case header carries a checksum, and not an option. */
  static boolean isValue(String header) {
    return header.startsWith(HEADER_PREFIX)
        && !Set.of("algorithm", "mode", "type").contains(header.substring(HEADER_PREFIX.length()));
  }

  static MessageDigest ofHeader(String header) {
    return digest(header.substring(header.lastIndexOf('-') + 1));
  }

  static String base64(byte[] digest) {
    return Base64.getEncoder().encodeToString(digest);
  }

  private static final class Crc extends MessageDigest {
    private final Checksum checksum;
    private final int bytes;

    Crc(Checksum checksum, int bytes) {
      super("CRC");
      this.checksum = checksum;
      this.bytes = bytes;
    }

    @Override
    protected void engineUpdate(byte input) {
      checksum.update(input);
    }

    @Override
    protected void engineUpdate(byte[] input, int offset, int length) {
      checksum.update(input, offset, length);
    }

    @Override
    protected byte[] engineDigest() {
      byte[] value = ByteBuffer.allocate(Long.BYTES).putLong(checksum.getValue()).array();
      engineReset();
      return Arrays.copyOfRange(value, Long.BYTES - bytes, Long.BYTES);
    }

    @Override
    protected void engineReset() {
      checksum.reset();
    }
  }

  /** The default of version 2 of the aws cli. The SDK has it only in a native library. */
  private static final class Crc64Nvme implements Checksum {
    private static final long REVERSED_POLYNOMIAL = 0x9a6c9329ac4bc9b5L;
    private static final long[] TABLE =
        LongStream.range(0, 256).map(Crc64Nvme::remainder).toArray();

    private long state = -1;

    private static long remainder(long value) {
      for (int bit = 0; bit < Byte.SIZE; bit++) {
        value = (value >>> 1) ^ ((value & 1) * REVERSED_POLYNOMIAL);
      }
      return value;
    }

    @Override
    public void update(int input) {
      state = TABLE[((int) state ^ input) & 0xff] ^ (state >>> Byte.SIZE);
    }

    @Override
    public void update(byte[] input, int offset, int length) {
      for (int i = offset; i < offset + length; i++) {
        update(input[i]);
      }
    }

    @Override
    public long getValue() {
      return ~state;
    }

    @Override
    public void reset() {
      state = -1;
    }
  }
}
