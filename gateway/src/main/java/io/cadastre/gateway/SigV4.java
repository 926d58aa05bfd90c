package io.cadastre.gateway;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.handler.codec.http.HttpRequest;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Signature Version 4 for one secret, time and region. The SDK's signer cannot replace it: that
 * signer chooses the signed headers itself, and needs the whole body as a stream that it pulls.
 */
final class SigV4 {
  static final String ALGORITHM = "AWS4-HMAC-SHA256";
  static final String PAYLOAD_HEADER = "x-amz-content-sha256";
  static final String UNSIGNED = "UNSIGNED-PAYLOAD";
  static final String EMPTY_HASH = hash(new byte[0]);
  static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  private static final Pattern SPACES = Pattern.compile("[ \t]+");

  private final String time;
  private final String scope;
  private final byte[] signingKey;

  SigV4(String secret, Instant instant, String region) {
    time = TIME.format(instant);
    scope = time.substring(0, 8) + "/" + region + "/s3/aws4_request";
    byte[] key = ("AWS4" + secret).getBytes(UTF_8);
    for (String part : scope.split("/", -1)) {
      key = hmac(key, part);
    }
    signingKey = key;
  }

  String scope() {
    return scope;
  }

  /** Signs a request with this decoded path and query, and these of its headers. */
  String request(
      HttpRequest head,
      String path,
      Map<String, String> query,
      List<String> signedHeaders,
      String payload) {
    StringJoiner canonical = new StringJoiner("\n");
    canonical
        .add(head.method().name())
        .add(UriText.encodePath(path))
        .add(UriText.encodeQuery(query));
    for (String name : signedHeaders) {
      String values = String.join(",", head.headers().getAll(name));
      canonical.add(name + ":" + SPACES.matcher(values.trim()).replaceAll(" "));
    }
    canonical.add("").add(String.join(";", signedHeaders)).add(payload);
    // Netty maps each byte of a header to one character.
    return sign(ALGORITHM, hash(canonical.toString().getBytes(ISO_8859_1)));
  }

  String chunk(String previous, byte[] sha256) {
    return sign(
        ALGORITHM + "-PAYLOAD",
        previous + "\n" + EMPTY_HASH + "\n" + HexFormat.of().formatHex(sha256));
  }

  String trailer(String previous, String line) {
    return sign(ALGORITHM + "-TRAILER", previous + "\n" + hash((line + "\n").getBytes(ISO_8859_1)));
  }

  /** Compares in constant time. */
  static void verify(String expected, String given) {
    if (!MessageDigest.isEqual(expected.getBytes(UTF_8), given.getBytes(UTF_8))) {
      throw new S3Error(
          403,
          "SignatureDoesNotMatch",
          "The signature does not match. Check the secret key, and that no proxy changes the Host header");
    }
  }

  static String hash(byte[] bytes) {
    return HexFormat.of().formatHex(Checksums.digest("sha256").digest(bytes));
  }

  private String sign(String algorithm, String content) {
    return HexFormat.of()
        .formatHex(hmac(signingKey, String.join("\n", algorithm, time, scope, content)));
  }

  private static byte[] hmac(byte[] key, String text) {
    try {
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(key, "HmacSHA256"));
      return mac.doFinal(text.getBytes(UTF_8));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }
}
