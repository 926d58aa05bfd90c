package io.cadastre.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.core.bucket.SigV4;
import io.cadastre.core.token.GatewayKey;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpVersion;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.checksums.DefaultChecksumAlgorithm;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.http.auth.spi.signer.SignedRequest;
import software.amazon.awssdk.utils.http.SdkHttpUtils;

/** Signatures and body encodings, with the AWS SDK's signer as the oracle. Nothing is sent. */
class SignedRequestsTest {
  private static final GatewayKey KEY =
      GatewayKey.parse("ID1 0123456789abcdef user=u rw=*").orElseThrow();
  private static final Instant NOW = Instant.parse("2030-01-01T23:59:59Z");

  enum Form {
    HASHED,
    SIGNED_CHUNKS,
    SIGNED_TRAILER,
    UNSIGNED_TRAILER,
    PRESIGNED
  }

  private record Wire(HttpRequest head, byte[] body) {}

  private static Wire sign(Form form, String key, byte[] body) throws IOException {
    SdkHttpRequest request =
        SdkHttpRequest.builder()
            .method(SdkHttpMethod.PUT)
            .protocol("https")
            .host("127.0.0.1")
            .encodedPath("/b/" + SdkHttpUtils.urlEncodeIgnoreSlashes(key))
            .putRawQueryParameter("uploadId", key)
            .putRawQueryParameter("uploadId-", "")
            .putHeader("Content-Length", "" + body.length)
            .putHeader("X-Amz-Meta-A", List.of("b   c", "d"))
            .build();
    SignedRequest signed =
        AwsV4HttpSigner.create()
            .sign(signing -> {
              signing
                  .identity(AwsBasicCredentials.create(KEY.id(), KEY.secret()))
                  .request(request)
                  .payload(ContentStreamProvider.fromByteArray(body))
                  .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, "s3")
                  .putProperty(AwsV4HttpSigner.REGION_NAME, "any-region")
                  .putProperty(AwsV4HttpSigner.SIGNING_CLOCK, Clock.fixed(NOW, ZoneOffset.UTC))
                  .putProperty(AwsV4HttpSigner.DOUBLE_URL_ENCODE, false)
                  .putProperty(AwsV4HttpSigner.NORMALIZE_PATH, false)
                  .putProperty(
                      AwsV4HttpSigner.PAYLOAD_SIGNING_ENABLED,
                      form != Form.UNSIGNED_TRAILER && form != Form.PRESIGNED)
                  .putProperty(
                      AwsV4HttpSigner.CHUNK_ENCODING_ENABLED,
                      form != Form.HASHED && form != Form.PRESIGNED);
              if (form == Form.PRESIGNED) {
                signing
                    .putProperty(
                        AwsV4HttpSigner.AUTH_LOCATION, AwsV4HttpSigner.AuthLocation.QUERY_STRING)
                    .putProperty(AwsV4HttpSigner.EXPIRATION_DURATION, Duration.ofHours(1));
              } else if (form == Form.SIGNED_TRAILER || form == Form.UNSIGNED_TRAILER) {
                signing.putProperty(
                    AwsV4HttpSigner.CHECKSUM_ALGORITHM,
                    List.of(
                            DefaultChecksumAlgorithm.CRC32,
                            DefaultChecksumAlgorithm.CRC32C,
                            DefaultChecksumAlgorithm.SHA1,
                            DefaultChecksumAlgorithm.SHA256)
                        .get(body.length % 4));
              }
            });
    URI uri = signed.request().getUri();
    HttpRequest head =
        new DefaultHttpRequest(
            HttpVersion.HTTP_1_1, HttpMethod.PUT, uri.getRawPath() + "?" + uri.getRawQuery());
    signed.request().headers().forEach((name, values) -> head.headers().set(name, values));
    return new Wire(head, signed.payload().orElseThrow().newStream().readAllBytes());
  }

  private static Authentication verify(HttpRequest head, Instant now) {
    return Authentication.verify(S3Request.parse(head, ""), Map.of(KEY.id(), KEY), now);
  }

  private static byte[] decode(HttpRequest head, byte[] body, Random random) {
    Payload payload = new Payload(head.headers(), verify(head, NOW), S3Operation.PutObject);
    byte[] decoded = inPieces(body, random, payload::decode);
    payload.finish();
    return decoded;
  }

  private static byte[] inPieces(byte[] input, Random random, UnaryOperator<byte[]> codec) {
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    int from = 0;
    while (from < input.length) {
      int to = Math.min(input.length, from + random.nextInt(1 << random.nextInt(18)));
      output.writeBytes(codec.apply(Arrays.copyOfRange(input, from, to)));
      from = to;
    }
    return output.toByteArray();
  }

  private static void assertRefused(String code, Runnable request) {
    assertThatThrownBy(request::run)
        .isInstanceOfSatisfying(S3Error.class, error -> assertThat(error.code()).isEqualTo(code));
  }

  @ParameterizedTest
  @EnumSource(Form.class)
  void whatTheSdkSignsIsDecoded(Form form) throws IOException {
    for (int seed = 0; seed < 50; seed++) {
      Random random = new Random(seed);
      String key = RandomInput.key(random);
      byte[] body = RandomInput.bytes(random, seed % 10 == 1 ? 300_000 : seed);
      Wire wire = sign(form, key, body);
      assertThat(S3Request.parse(wire.head(), "").key()).isEqualTo(key);
      assertThat(decode(wire.head(), wire.body(), random)).as("seed %d", seed).isEqualTo(body);
    }
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "PRESIGNED")
  void aDamagedBodyNeverYieldsOtherBytes(Form form) throws IOException {
    byte[] body = RandomInput.bytes(new Random(0), 40);
    Wire wire = sign(form, "k", body);
    int refused =
        RandomInput.refusals(random ->
            assertThat(decode(wire.head(), RandomInput.damage(wire.body(), random), random))
                .isEqualTo(body));
    assertThat(refused).isGreaterThan(RandomInput.SEEDS * 9 / 10);
  }

  @ParameterizedTest
  @EnumSource(names = {"SIGNED_TRAILER", "PRESIGNED"})
  void aDamagedHeadNeverReachesAnotherKey(Form form) throws IOException {
    HttpRequest original = sign(form, "some/k y", new byte[1]).head();
    StringBuilder text = new StringBuilder("PUT " + original.uri() + " HTTP/1.1\r\n");
    original
        .headers()
        .forEach(header -> text.append(header.getKey() + ":" + header.getValue() + "\r\n"));
    int refused =
        RandomInput.refusals(random -> {
          EmbeddedChannel channel = new EmbeddedChannel(new HttpRequestDecoder());
          channel.writeInbound(
              Unpooled.wrappedBuffer(
                  RandomInput.damage(text.toString().getBytes(UTF_8), random),
                  "\r\n\r\n".getBytes(UTF_8)));
          HttpRequest head = channel.readInbound();
          channel.finishAndReleaseAll();
          if (head != null) {
            verify(head, NOW);
            assertThat(S3Request.parse(head, "").path()).isEqualTo("/b/some/k y");
          }
        });
    assertThat(refused).isGreaterThan(RandomInput.SEEDS * 9 / 10);
  }

  @Test
  void signaturesExpire() throws IOException {
    HttpRequest header = sign(Form.HASHED, "k", new byte[0]).head();
    verify(header, NOW.plusSeconds(900));
    assertRefused("RequestTimeTooSkewed", () -> verify(header, NOW.plusSeconds(901)));
    assertRefused("RequestTimeTooSkewed", () -> verify(header, NOW.minusSeconds(901)));
    HttpRequest url = sign(Form.PRESIGNED, "k", new byte[0]).head();
    verify(url, NOW.plusSeconds(3_600));
    assertRefused("AccessDenied", () -> verify(url, NOW.plusSeconds(3_601)));
    assertRefused("AccessDenied", () -> verify(url, NOW.minusSeconds(901)));
  }

  @Test
  void aPresignedUploadCannotBecomeACopy() throws IOException {
    HttpRequest url = sign(Form.PRESIGNED, "k", new byte[0]).head();
    url.headers().set("X-Amz-Copy-Source", "b/other");
    assertRefused("AccessDenied", () -> verify(url, NOW));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 65_535, 65_536, 65_537, 131_072, 200_000})
  void anEncodedBodyHasItsAnnouncedLength(int length) {
    Random random = new Random(length);
    byte[] body = RandomInput.bytes(random, length);
    HttpHeaders headers = new DefaultHttpHeaders();
    ChunkEncoder encoder = new ChunkEncoder(length, "x-amz-checksum-sha1");
    encoder.describe(headers);
    byte[] chunks = inPieces(body, random, encoder::encode);
    byte[] end = encoder.end(Checksums.base64(Checksums.digest("sha1").digest(body)));
    assertThat(headers.getInt("content-length")).isEqualTo(chunks.length + end.length);
    Payload payload =
        new Payload(
            headers,
            new Authentication(KEY, null, "", headers.get(SigV4.PAYLOAD_HEADER)),
            S3Operation.PutObject);
    assertThat(payload.decode(chunks)).isEqualTo(body);
    payload.decode(end);
    payload.finish();
  }

  @Test
  void anUnknownEncodingIsRefused() {
    HttpHeaders headers = new DefaultHttpHeaders().set("content-encoding", "aws-chunked");
    for (String payload : List.of("STREAMING-AWS4-ECDSA-P256-SHA256-PAYLOAD", SigV4.UNSIGNED)) {
      assertRefused(
          "InvalidArgument",
          () ->
              new Payload(
                      headers, new Authentication(KEY, null, "", payload), S3Operation.PutObject)
                  .finish());
    }
  }

  @Test
  void crc64NvmeHasItsStandardCheckValue() {
    assertThat(Checksums.digest("crc64nvme").digest("123456789".getBytes(UTF_8)))
        .asHexString()
        .isEqualTo("AE8B14860A799888");
  }
}
