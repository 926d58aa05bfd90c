package io.cadastre.gateway;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.cadastre.core.bucket.SigV4;
import io.cadastre.core.token.GatewayKey;
import java.security.MessageDigest;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * The verified signature of a request, from its Authorization header or its presigned URL.
 *
 * @param signature starts the chain of the body's chunk signatures
 * @param payload the body's signed hash, or the name of its encoding
 */
record Authentication(GatewayKey key, SigV4 signer, String signature, String payload) {
  private static final Duration MAX_SKEW = Duration.ofMinutes(15);
  private static final Duration MAX_EXPIRY = Duration.ofDays(7);
  private static final Set<String> SIGNATURE_PARAMETERS =
      Set.of(
          "X-Amz-Algorithm",
          "X-Amz-Credential",
          "X-Amz-Date",
          "X-Amz-Expires",
          "X-Amz-SignedHeaders",
          "X-Amz-Signature");

  /** What a request states about its signature. */
  private record Claim(
      String credential, String headers, String signature, Instant time, String payload) {}

  /**
   * Verifies the request. Then copies the {@code x-amz-} parameters of its query to its headers.
   */
  static Authentication verify(S3Request request, Map<String, GatewayKey> keys, Instant now) {
    Claim claim = isPresigned(request) ? ofQuery(request, now) : ofHeader(request, now);
    String[] credential = claim.credential().split("/", -1);
    if (credential.length != 5) {
      throw malformed(request, "The credential must be KEY/DATE/REGION/s3/aws4_request");
    }
    GatewayKey key = keys.get(credential[0]);
    if (key == null) {
      throw new S3Error(
          403,
          "InvalidAccessKeyId",
          "The gateway does not know this access key. Use a key from `cadastre gateway key`, not one of the store");
    }
    SigV4 signer = new SigV4(key.secret(), claim.time(), credential[2]);
    if (!claim.credential().equals(key.id() + "/" + signer.scope())) {
      throw malformed(request, "The credential must end with " + signer.scope());
    }
    List<String> signed = List.of(claim.headers().split(";", -1));
    requireSigned(request, signed);
    Map<String, String> query = new HashMap<>(request.query());
    query.remove("X-Amz-Signature");
    verify(
        signer.request(
            request.head().method().name(),
            request.path(),
            query,
            signed,
            request.headers()::getAll,
            claim.payload()),
        claim.signature());
    query.forEach((name, value) -> copyToHeader(request, name, value));
    return new Authentication(key, signer, claim.signature(), claim.payload());
  }

  /** Compares two signatures in constant time. */
  static void verify(String expected, String given) {
    if (!MessageDigest.isEqual(expected.getBytes(UTF_8), given.getBytes(UTF_8))) {
      throw new S3Error(
          403,
          "SignatureDoesNotMatch",
          "The signature does not match. Check the secret key, and that no proxy changes the Host header");
    }
  }

  private static boolean isPresigned(S3Request request) {
    return request.query().containsKey("X-Amz-Algorithm");
  }

  private static Claim ofHeader(S3Request request, Instant now) {
    String header = request.headers().get("authorization", "");
    if (header.isEmpty() && !request.query().containsKey("AWSAccessKeyId")) {
      throw S3Error.denied("The request is not signed. Create a key with `cadastre gateway key`");
    }
    if (!header.startsWith(SigV4.ALGORITHM + " ")) {
      throw new S3Error(
          400,
          "InvalidRequest",
          "Sign the request with "
              + SigV4.ALGORITHM
              + ". In boto3 and the aws cli, set signature_version to s3v4");
    }
    Map<String, String> fields = new HashMap<>();
    for (String field : header.substring(SigV4.ALGORITHM.length()).split(",", -1)) {
      String[] parts = field.strip().split("=", 2);
      fields.put(parts[0], parts[parts.length - 1]);
    }
    if (!fields.keySet().equals(Set.of("Credential", "SignedHeaders", "Signature"))) {
      throw malformed(
          request, "The Authorization header needs Credential, SignedHeaders and Signature");
    }
    Instant time = time(request.headers().get("x-amz-date", request.headers().get("date", "")));
    if (Duration.between(time, now).abs().compareTo(MAX_SKEW) > 0) {
      throw new S3Error(
          403,
          "RequestTimeTooSkewed",
          "The request's time is " + time + ", but the gateway's is " + now);
    }
    String payload = request.headers().get(SigV4.PAYLOAD_HEADER);
    if (payload == null) {
      throw new S3Error(
          400, "InvalidRequest", "The header " + SigV4.PAYLOAD_HEADER + " is missing");
    }
    return new Claim(
        fields.get("Credential"),
        fields.get("SignedHeaders"),
        fields.get("Signature"),
        time,
        payload);
  }

  private static Claim ofQuery(S3Request request, Instant now) {
    if (request.headers().contains("authorization")) {
      throw S3Error.invalid("A request with a presigned URL must not have an Authorization header");
    }
    if (!request.query().keySet().containsAll(SIGNATURE_PARAMETERS)
        || !request.parameter("X-Amz-Algorithm").equals(SigV4.ALGORITHM)) {
      throw malformed(
          request,
          "A presigned URL needs "
              + SigV4.ALGORITHM
              + " and "
              + new TreeSet<>(SIGNATURE_PARAMETERS));
    }
    String expires = request.parameter("X-Amz-Expires");
    if (!expires.matches("[0-9]{1,9}") || Long.parseLong(expires) > MAX_EXPIRY.toSeconds()) {
      throw malformed(
          request, "X-Amz-Expires must be from 0 to " + MAX_EXPIRY.toSeconds() + " seconds");
    }
    Instant time = time(request.parameter("X-Amz-Date"));
    if (time.isAfter(now.plus(MAX_SKEW))) {
      throw S3Error.denied("Request is not valid yet");
    }
    if (now.isAfter(time.plusSeconds(Long.parseLong(expires)))) {
      throw S3Error.denied("Request has expired");
    }
    String payload =
        request
            .query()
            .getOrDefault(
                "X-Amz-Content-Sha256",
                request.headers().get(SigV4.PAYLOAD_HEADER, SigV4.UNSIGNED));
    return new Claim(
        request.parameter("X-Amz-Credential"),
        request.parameter("X-Amz-SignedHeaders"),
        request.parameter("X-Amz-Signature"),
        time,
        payload);
  }

  private static Instant time(String text) {
    try {
      return (text.contains(",") ? DateTimeFormatter.RFC_1123_DATE_TIME : SigV4.TIME)
          .parse(text, Instant::from);
    } catch (DateTimeException e) {
      throw S3Error.denied("The request needs a valid X-Amz-Date or Date");
    }
  }

  /** An unsigned header could turn a presigned upload into a copy of another key. */
  private static void requireSigned(S3Request request, List<String> signed) {
    Set<String> distinct = new HashSet<>(signed);
    if (!distinct.contains("host")
        || distinct.size() != signed.size()
        || !signed.stream().allMatch(name -> name.equals(name.toLowerCase(Locale.ROOT)))) {
      throw malformed(
          request, "The signed headers must be distinct, be in lower case, and include host");
    }
    for (String header : request.headers().names()) {
      String name = header.toLowerCase(Locale.ROOT);
      if (S3Request.isAmz(name) && !distinct.contains(name) && !name.equals(SigV4.PAYLOAD_HEADER)) {
        throw S3Error.denied("The header " + name + " is not signed");
      }
    }
  }

  private static void copyToHeader(S3Request request, String name, String value) {
    if (S3Request.isAmz(name)
        && !SIGNATURE_PARAMETERS.contains(name)
        && !isPlaceholder(request, name.toLowerCase(Locale.ROOT), value)) {
      try {
        request.headers().set(name, new String(value.getBytes(UTF_8), ISO_8859_1));
      } catch (IllegalArgumentException e) {
        throw S3Error.invalid("The parameter " + name + " is not valid as a header");
      }
    }
  }

  /**
   * The JavaScript SDK presigns each upload with the checksum of an empty body. MinIO ignores it.
   */
  private static boolean isPlaceholder(S3Request request, String name, String value) {
    if (name.equals("x-amz-sdk-checksum-algorithm")) {
      String checksum = Checksums.HEADER_PREFIX + value.toLowerCase(Locale.ROOT);
      return isPlaceholder(request, checksum, request.parameter(checksum));
    }
    return Checksums.isValue(name)
        && value.equals(Checksums.base64(Checksums.ofHeader(name).digest()));
  }

  private static S3Error malformed(S3Request request, String message) {
    return new S3Error(
        400,
        isPresigned(request) ? "AuthorizationQueryParametersError" : "AuthorizationHeaderMalformed",
        message);
  }
}
