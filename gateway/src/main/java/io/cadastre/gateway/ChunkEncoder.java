package io.cadastre.gateway;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cadastre.core.bucket.SigV4;
import io.netty.handler.codec.http.HttpHeaders;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes a body of known length as unsigned {@code aws-chunked}. That is the only way to pass on a
 * checksum that arrives after the body, without storing the body.
 */
final class ChunkEncoder {
  /** S3 requires at least 8 KiB in every chunk but the last. */
  private static final int CHUNK_BYTES = 64 << 10;

  private final long length;
  private final String trailer;
  private long position;

  ChunkEncoder(long length, String trailer) {
    this.length = length;
    this.trailer = trailer;
  }

  /** Sets the headers that announce the encoded body. */
  void describe(HttpHeaders headers) {
    List<String> codings = new ArrayList<>(headers.getAll("content-encoding"));
    codings.add(ChunkDecoder.ENCODING);
    int endBytes = end(Checksums.base64(Checksums.ofHeader(trailer).digest())).length;
    headers
        .set("content-encoding", String.join(",", codings))
        .set(
            "content-length",
            length / CHUNK_BYTES * encodedSize(CHUNK_BYTES)
                + encodedSize(length % CHUNK_BYTES)
                + endBytes)
        .set("x-amz-decoded-content-length", length)
        .set("x-amz-trailer", trailer)
        .set(SigV4.PAYLOAD_HEADER, ChunkDecoder.UNSIGNED_WITH_TRAILER);
  }

  private static long encodedSize(long chunk) {
    return chunk == 0 ? 0 : line(Long.toHexString(chunk)).length + chunk + line("").length;
  }

  byte[] encode(byte[] input) {
    ByteArrayOutputStream output = new ByteArrayOutputStream(input.length + 32);
    int offset = 0;
    while (offset < input.length) {
      int room = (int) Math.min(CHUNK_BYTES - position % CHUNK_BYTES, length - position);
      if (position % CHUNK_BYTES == 0) {
        output.writeBytes(line(Integer.toHexString(room)));
      }
      int count = Math.min(room, input.length - offset);
      output.write(input, offset, count);
      offset += count;
      position += count;
      if (count == room) {
        output.writeBytes(line(""));
      }
    }
    return output.toByteArray();
  }

  byte[] end(String checksum) {
    return line("0\r\n" + trailer + ":" + checksum + "\r\n");
  }

  private static byte[] line(String text) {
    return (text + "\r\n").getBytes(ISO_8859_1);
  }
}
