package io.cadastre.journal.snapshot;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.function.LongConsumer;

/** SHA-256 of rows and files. Stateless. */
public final class Sha256 {
  private static final int BLOCK = 1 << 18;
  private static final int SLICE = 4 << 10;

  private Sha256() {}

  public static MessageDigest digest() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("This Java runtime does not support SHA-256", e);
    }
  }

  /**
   * Digests the start of an array in short slices. The JVM uses the processor's SHA instructions in
   * bulk only after it has compiled the digest's methods, which takes thousands of calls.
   */
  public static void update(MessageDigest digest, byte[] bytes, int length) {
    for (int offset = 0; offset < length; offset += SLICE) {
      digest.update(bytes, offset, Math.min(SLICE, length - offset));
    }
  }

  /** Of a whole array, hexadecimal. */
  public static String of(byte[] bytes) {
    MessageDigest digest = digest();
    update(digest, bytes, bytes.length);
    return hex(digest.digest());
  }

  /** Of a whole file, hexadecimal. */
  public static String of(Path file) throws IOException {
    return of(file, bytes -> {});
  }

  /**
   * @param progress gets the size of each piece that was read
   */
  static String of(Path file, LongConsumer progress) throws IOException {
    MessageDigest digest = digest();
    byte[] block = new byte[BLOCK];
    try (InputStream in = Files.newInputStream(file)) {
      for (int read = in.read(block); read >= 0; read = in.read(block)) {
        update(digest, block, read);
        progress.accept(read);
      }
    }
    return hex(digest.digest());
  }

  public static String hex(byte[] hash) {
    return HexFormat.of().formatHex(hash);
  }

  static byte[] bytes(String hex) {
    return HexFormat.of().parseHex(hex);
  }
}
