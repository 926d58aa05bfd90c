package io.cadastre.ufs.s3.request;

import io.cadastre.core.bucket.SigV4;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.http.SdkHttpRequest;

/**
 * A HEAD request that the SDK has resolved, without its key and signature. So the endpoint, the
 * addressing style, the region and the mount's headers are the SDK's decisions. Immutable.
 *
 * @param request its path ends with the slash before the key
 * @param region empty for an anonymous mount
 */
record HeadTemplate(SdkHttpRequest request, Optional<String> region) {
  private static final String AUTHORIZATION = "authorization";
  private static final String USER_AGENT = "user-agent";
  private static final String DATE = "x-amz-date";
  private static final String TOKEN = "x-amz-security-token";
  private static final Set<String> KEPT = Set.of(USER_AGENT, "host");
  private static final Pattern SIGNATURE =
      Pattern.compile(SigV4.ALGORITHM + " Credential=.*/\\d{8}/([^/]+)/s3/aws4_request,.*");

  /** A greater difference means that the SDK corrects this host's clock. */
  private static final Duration MAX_SKEW = Duration.ofMinutes(1);

  /** Empty if {@link #request} cannot reproduce the SDK's request for this key. */
  static Optional<HeadTemplate> of(SdkHttpRequest sent, String key) {
    String path = sent.encodedPath();
    String encodedKey = SigV4.encodePath(key);
    String base = path.substring(0, Math.max(0, path.length() - encodedKey.length()));
    if (!path.endsWith("/" + encodedKey)
        || !SigV4.encodePath(base).equals(base)
        || sent.numRawQueryParameters() > 0) {
      return Optional.empty();
    }
    SdkHttpRequest.Builder kept = sent.toBuilder().encodedPath(base).clearHeaders();
    sent.forEachHeader((name, values) -> {
      String lower = name.toLowerCase(Locale.ROOT);
      if (KEPT.contains(lower)
          || (lower.startsWith("x-amz-") && !lower.equals(DATE) && !lower.equals(TOKEN))) {
        kept.putHeader(lower, values);
      }
    });
    Optional<String> authorization = sent.firstMatchingHeader(AUTHORIZATION);
    if (authorization.isEmpty()) {
      return Optional.of(new HeadTemplate(kept.build(), Optional.empty()));
    }
    Matcher signature = SIGNATURE.matcher(authorization.get());
    return signature.matches()
            && sent.firstMatchingHeader(DATE).filter(HeadTemplate::isNow).isPresent()
        ? Optional.of(new HeadTemplate(kept.build(), Optional.of(signature.group(1))))
        : Optional.empty();
  }

  private static boolean isNow(String time) {
    Instant signed = SigV4.TIME.parse(time, Instant::from);
    return Duration.between(signed, Instant.now()).abs().compareTo(MAX_SKEW) < 0;
  }

  /** The request for a key, signed with the provider's current credentials. */
  SdkHttpRequest request(String key, AwsCredentialsProvider provider) {
    String path = request.encodedPath() + key;
    SdkHttpRequest.Builder head = request.toBuilder().encodedPath(SigV4.encodePath(path));
    if (region.isEmpty()) {
      return head.build();
    }
    // The SDK also trims all three parts.
    AwsCredentials credentials = provider.resolveCredentials();
    if (credentials instanceof AwsSessionCredentials session) {
      head.putHeader(TOKEN, session.sessionToken().trim());
    }
    Instant now = Instant.now();
    Map<String, List<String>> headers = head.putHeader(DATE, SigV4.TIME.format(now)).headers();
    List<String> signed =
        headers.keySet().stream().filter(name -> !name.equals(USER_AGENT)).sorted().toList();
    String payload = head.firstMatchingHeader(SigV4.PAYLOAD_HEADER).orElse(SigV4.EMPTY_HASH);
    SigV4 signer = new SigV4(credentials.secretAccessKey().trim(), now, region.get());
    String signature = signer.request("HEAD", path, Map.of(), signed, headers::get, payload);
    return head.putHeader(
            AUTHORIZATION,
            signer.authorization(credentials.accessKeyId().trim(), signed, signature))
        .build();
  }
}
