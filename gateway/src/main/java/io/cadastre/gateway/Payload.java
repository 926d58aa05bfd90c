package io.cadastre.gateway;

import io.cadastre.core.bucket.SigV4;
import io.netty.handler.codec.http.HttpHeaders;
import java.security.MessageDigest;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Decodes a request's body, and verifies its length, its signed hash and its checksums. */
final class Payload {
  private static final Pattern SHA256 = Pattern.compile("\\p{XDigit}{64}");
  private static final Set<String> CHUNKED =
      Set.of(
          ChunkDecoder.SIGNED,
          ChunkDecoder.SIGNED_WITH_TRAILER,
          ChunkDecoder.UNSIGNED_WITH_TRAILER);

  private final Optional<ChunkDecoder> chunks;
  private final Optional<String> trailer;
  private final String hash;
  private final long length;

  /** Both by header name. The expected values are in Base64. */
  private final Map<String, MessageDigest> digests = new LinkedHashMap<>();

  private final Map<String, String> expected = new HashMap<>();

  private long received;

  Payload(HttpHeaders headers, Authentication authentication, S3Operation operation) {
    String payload = authentication.payload();
    boolean chunked = CHUNKED.contains(payload);
    chunks = chunked ? Optional.of(new ChunkDecoder(authentication)) : Optional.empty();
    hash = chunked ? SigV4.UNSIGNED : payload;
    if (SHA256.matcher(hash).matches()) {
      expect(SigV4.PAYLOAD_HEADER, Checksums.base64(HexFormat.of().parseHex(hash)));
    } else if (!hash.equals(SigV4.UNSIGNED)) {
      throw S3Error.invalid(
          SigV4.PAYLOAD_HEADER
              + " must be a SHA-256 hash, "
              + SigV4.UNSIGNED
              + ", or one of "
              + new TreeSet<>(CHUNKED));
    }
    length = length(headers, chunked);
    if (!chunked
        && length != 0
        && headers.containsValue("content-encoding", ChunkDecoder.ENCODING, true)) {
      throw S3Error.invalid(
          "An aws-chunked body needs a STREAMING value in " + SigV4.PAYLOAD_HEADER);
    }
    trailer =
        Optional.ofNullable(headers.get("x-amz-trailer"))
            .map(name -> name.toLowerCase(Locale.ROOT));
    if (trailer.isPresent()
        && (!payload.endsWith("-TRAILER")
            || !trailer.get().matches(Checksums.HEADER_PREFIX + "\\w+")
            || headers.contains(trailer.get()))) {
      throw new S3Error(
          400,
          "InvalidRequest",
          "x-amz-trailer must name one checksum that is not also a header, and needs an encoding with a trailer");
    }
    trailer.ifPresent(name -> digests.put(name, Checksums.ofHeader(name)));
    // In other calls, these headers describe the object instead of the body.
    boolean ofBody =
        operation == S3Operation.PutObject
            || operation == S3Operation.UploadPart
            || operation.sendsDocument();
    for (Map.Entry<String, String> header : headers) {
      String name = header.getKey().toLowerCase(Locale.ROOT);
      if ((ofBody && Checksums.isValue(name))
          || (name.equals("content-md5") && (ofBody || length != 0))) {
        expect(name, header.getValue());
      }
    }
  }

  private static long length(HttpHeaders headers, boolean chunked) {
    String coding = String.join(",", headers.getAll("transfer-encoding"));
    if (!coding.isEmpty() && !coding.equalsIgnoreCase("chunked")) {
      throw S3Error.unsupported("the transfer encoding " + coding);
    }
    String name = chunked ? "x-amz-decoded-content-length" : "content-length";
    String value = headers.get(name);
    if (value != null && !value.matches("[0-9]{1,18}")) {
      throw S3Error.invalid(name + " must be a number of bytes");
    }
    return value == null ? -1 : Long.parseLong(value);
  }

  private void expect(String header, String value) {
    if (header.equals("content-md5") && !value.matches("[A-Za-z0-9+/]{22}==")) {
      throw new S3Error(400, "InvalidDigest", "Content-MD5 must be 16 bytes in Base64");
    }
    digests.put(header, Checksums.ofHeader(header));
    expected.put(header, value);
  }

  /** The announced length of the decoded body, or -1. */
  long length() {
    return length;
  }

  /** The announced SHA-256 of the decoded body, or {@link SigV4#UNSIGNED}. */
  String hash() {
    return hash;
  }

  /** The name of the checksum that follows the body. */
  Optional<String> trailer() {
    return trailer;
  }

  /** That checksum, after {@link #finish}. */
  String trailerValue() {
    return expected.get(trailer.orElseThrow());
  }

  byte[] decode(byte[] input) {
    byte[] decoded = chunks.map(decoder -> decoder.decode(input)).orElse(input);
    received += decoded.length;
    if (length >= 0 && received > length) {
      throw S3Error.incomplete("The body is longer than the announced " + length + " bytes");
    }
    digests.values().forEach(digest -> digest.update(decoded));
    return decoded;
  }

  void finish() {
    chunks
        .flatMap(decoder -> decoder.finish(trailer))
        .ifPresent(value -> expected.put(trailer.orElseThrow(), value));
    if (received < length) {
      throw S3Error.incomplete(
          "The body has " + received + " of the announced " + length + " bytes");
    }
    digests.forEach((header, digest) -> {
      if (!Checksums.base64(digest.digest()).equals(expected.get(header))) {
        String code =
            header.equals(SigV4.PAYLOAD_HEADER) ? "XAmzContentSHA256Mismatch" : "BadDigest";
        throw new S3Error(400, code, "The body does not match its " + header);
      }
    });
  }
}
