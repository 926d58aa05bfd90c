package io.cadastre.core.bucket;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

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
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Signature Version 4 for one secret, time and region, for the gateway. The SDK's signer cannot
 * replace it: that signer chooses the signed headers itself, and needs the whole body as a stream
 * that it pulls.
 */
public final class SigV4 {
  public static final String ALGORITHM = "AWS4-HMAC-SHA256";
  public static final String PAYLOAD_HEADER = "x-amz-content-sha256";
  public static final String UNSIGNED = "UNSIGNED-PAYLOAD";
  public static final String EMPTY_HASH = hash(new byte[0]);
  public static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  private static final HexFormat HEX = HexFormat.of().withUpperCase();
  private static final Pattern SPACES = Pattern.compile("[ \t]+");

  private final String time;
  private final String scope;
  private final byte[] signingKey;

  public SigV4(String secret, Instant instant, String region) {
    time = TIME.format(instant);
    scope = time.substring(0, 8) + "/" + region + "/s3/aws4_request";
    byte[] key = ("AWS4" + secret).getBytes(UTF_8);
    for (String part : scope.split("/", -1)) {
      key = hmac(key, part);
    }
    signingKey = key;
  }

  public String scope() {
    return scope;
  }

  /** Signs a request with this decoded path and query, and these of its headers. */
  public String request(
      String method,
      String path,
      Map<String, String> query,
      List<String> signedHeaders,
      Function<String, List<String>> headers,
      String payload) {
    StringJoiner canonical = new StringJoiner("\n");
    canonical.add(method).add(encodePath(path)).add(encodeQuery(query));
    for (String name : signedHeaders) {
      String values = String.join(",", headers.apply(name));
      canonical.add(name + ":" + SPACES.matcher(values.trim()).replaceAll(" "));
    }
    canonical.add("").add(String.join(";", signedHeaders)).add(payload);
    // Each character of a header stands for one byte.
    return sign(ALGORITHM, hash(canonical.toString().getBytes(ISO_8859_1)));
  }

  /** The value of the Authorization header for a signature from {@link #request}. */
  public String authorization(String keyId, List<String> signedHeaders, String signature) {
    return ALGORITHM
        + " Credential="
        + keyId
        + "/"
        + scope
        + ", SignedHeaders="
        + String.join(";", signedHeaders)
        + ", Signature="
        + signature;
  }

  public String chunk(String previous, byte[] sha256) {
    return sign(
        ALGORITHM + "-PAYLOAD",
        previous + "\n" + EMPTY_HASH + "\n" + HexFormat.of().formatHex(sha256));
  }

  public String trailer(String previous, String line) {
    return sign(ALGORITHM + "-TRAILER", previous + "\n" + hash((line + "\n").getBytes(ISO_8859_1)));
  }

  public static String hash(byte[] bytes) {
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Percent-encodes all but the unreserved characters and the slash. */
  public static String encodePath(String text) {
    StringBuilder encoded = new StringBuilder(text.length() + 16);
    for (byte b : text.getBytes(UTF_8)) {
      if (b > 0 && (Character.isLetterOrDigit(b) || "-._~/".indexOf(b) >= 0)) {
        encoded.append((char) b);
      } else {
        encoded.append('%').append(HEX.toHighHexDigit(b)).append(HEX.toLowHexDigit(b));
      }
    }
    return encoded.toString();
  }

  /** Returns the canonical query string. */
  public static String encodeQuery(Map<String, String> query) {
    Map<String, String> sorted = new TreeMap<>();
    query.forEach((name, value) -> sorted.put(encodeValue(name), encodeValue(value)));
    StringJoiner text = new StringJoiner("&");
    sorted.forEach((name, value) -> text.add(name + "=" + value));
    return text.toString();
  }

  private static String encodeValue(String text) {
    return encodePath(text).replace("/", "%2F");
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
