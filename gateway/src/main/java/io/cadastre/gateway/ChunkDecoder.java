package io.cadastre.gateway;

import io.cadastre.core.bucket.SigV4;
import java.io.ByteArrayOutputStream;
import java.security.MessageDigest;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Decodes an {@code aws-chunked} body in pieces of any size, and verifies its signatures. It
 * returns a chunk's bytes before their signature is verified, so they are valid only after {@link
 * #finish}.
 */
final class ChunkDecoder {
  static final String ENCODING = "aws-chunked";
  static final String SIGNED = "STREAMING-AWS4-HMAC-SHA256-PAYLOAD";
  static final String SIGNED_WITH_TRAILER = SIGNED + "-TRAILER";
  static final String UNSIGNED_WITH_TRAILER = "STREAMING-UNSIGNED-PAYLOAD-TRAILER";

  private static final String TRAILER_SIGNATURE = "x-amz-trailer-signature";
  private static final Pattern SIZE_LINE =
      Pattern.compile("(\\p{XDigit}{1,15})(?:;chunk-signature=(\\w+))?\r\n");

  /** The limit for a size line, and for everything after the last chunk. */
  private static final int MAX_TEXT_BYTES = 1_024;

  private enum State {
    SIZE,
    DATA,
    DATA_END,
    TRAILER
  }

  private final SigV4 signer;
  private final boolean signed;
  private final MessageDigest chunkHash = Checksums.digest("sha256");
  private final StringBuilder text = new StringBuilder();

  private State state = State.SIZE;
  private long remaining;
  private String previousSignature;
  private String signature;

  ChunkDecoder(Authentication authentication) {
    signer = authentication.signer();
    signed = !authentication.payload().equals(UNSIGNED_WITH_TRAILER);
    previousSignature = authentication.signature();
  }

  byte[] decode(byte[] input) {
    ByteArrayOutputStream output = new ByteArrayOutputStream(input.length);
    int offset = 0;
    while (offset < input.length) {
      if (state != State.DATA) {
        readText((char) (input[offset++] & 0xff));
        continue;
      }
      int length = (int) Math.min(remaining, input.length - offset);
      output.write(input, offset, length);
      if (signed) {
        chunkHash.update(input, offset, length);
      }
      offset += length;
      remaining -= length;
      if (remaining == 0) {
        endChunk(State.DATA_END);
      }
    }
    return output.toByteArray();
  }

  private void readText(char next) {
    if (text.append(next).length() > MAX_TEXT_BYTES) {
      throw malformed();
    }
    if (next != '\n' || state == State.TRAILER) {
      return;
    }
    Matcher size = SIZE_LINE.matcher(text);
    if (state == State.DATA_END && "\r\n".contentEquals(text)) {
      state = State.SIZE;
    } else if (state == State.SIZE && size.matches()) {
      remaining = Long.parseLong(size.group(1), 16);
      signature = Objects.requireNonNullElse(size.group(2), "");
      state = State.DATA;
      if (remaining == 0) {
        endChunk(State.TRAILER);
      }
    } else {
      throw malformed();
    }
    text.setLength(0);
  }

  private void endChunk(State next) {
    if (signed) {
      Authentication.verify(signer.chunk(previousSignature, chunkHash.digest()), signature);
      previousSignature = signature;
    }
    state = next;
  }

  /** Ends the body, and returns the value of the trailer that the request has announced. */
  Optional<String> finish(Optional<String> trailer) {
    if (state != State.TRAILER) {
      throw S3Error.incomplete("The body ended before its last chunk");
    }
    Map<String, String> values = new HashMap<>();
    // SDKs differ in their line ends and empty lines here.
    for (String line : text.toString().lines().filter(line -> !line.isEmpty()).toList()) {
      String[] parts = line.split(":", 2);
      if (parts.length != 2
          || values.put(parts[0].toLowerCase(Locale.ROOT), parts[1].strip()) != null) {
        throw malformed();
      }
    }
    String given = Objects.requireNonNullElse(values.remove(TRAILER_SIGNATURE), "");
    if (!values.keySet().equals(trailer.map(Set::of).orElse(Set.of()))) {
      throw new S3Error(
          400,
          "MalformedTrailerError",
          "The body's trailer does not match the header x-amz-trailer");
    }
    if (signed) {
      values.forEach((name, value) ->
          Authentication.verify(signer.trailer(previousSignature, name + ":" + value), given));
    }
    return trailer.map(values::get);
  }

  private static S3Error malformed() {
    return S3Error.incomplete("The body is not valid " + ENCODING + " encoding");
  }
}
