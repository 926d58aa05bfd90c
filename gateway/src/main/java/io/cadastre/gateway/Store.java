package io.cadastre.gateway;

import io.cadastre.core.bucket.SigV4;
import io.cadastre.core.mount.CannedAcl;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import java.net.URI;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;

/** The S3 service behind the gateway. Thread-safe. */
record Store(Endpoint endpoint, StoreCredentials credentials, StoreConnections connections) {
  /** Prepares the client's own request for the store. */
  StoreRequest forward(S3Call call, Mount mount) {
    return new StoreRequest(this, call, mount, call.request().operationQuery());
  }

  /** Builds and signs a request with the call's method, key and forwarded headers. */
  HttpRequest sign(
      S3Call call, Mount mount, URI bucketUrl, Map<String, String> query, AwsCredentials identity) {
    String key = call.request().key();
    String path =
        bucketUrl.getPath() + (key.isEmpty() && !bucketUrl.getPath().isEmpty() ? "" : "/" + key);
    String target =
        SigV4.encodePath(path) + (query.isEmpty() ? "" : "?" + SigV4.encodeQuery(query));
    Instant now = Instant.now();
    HttpHeaders headers =
        call.forwarded()
            .copy()
            .set("host", bucketUrl.getAuthority())
            .set("x-amz-date", SigV4.TIME.format(now));
    if (identity instanceof AwsSessionCredentials session) {
      headers.set("x-amz-security-token", session.sessionToken());
    }
    if (call.operation().takesAcl() && headers.get(CannedAcl.HEADER, "").isEmpty()) {
      mount
          .option(CannedAcl.OPTION)
          .ifPresent(acl -> headers.set(CannedAcl.HEADER, CannedAcl.parse(acl)));
    }
    String payload = headers.get(SigV4.PAYLOAD_HEADER, SigV4.EMPTY_HASH);
    headers.set(SigV4.PAYLOAD_HEADER, payload);
    HttpRequest head =
        new DefaultHttpRequest(
            HttpVersion.HTTP_1_1, call.request().head().method(), target, headers);
    List<String> signed = headers.names().stream().sorted().toList();
    SigV4 signer = new SigV4(identity.secretAccessKey(), now, endpoint.region(mount));
    headers.set(
        "authorization",
        signer.authorization(
            identity.accessKeyId(),
            signed,
            signer.request(head.method().name(), path, query, signed, headers::getAll, payload)));
    headers.set("user-agent", "cadastre-gateway");
    return head;
  }
}
