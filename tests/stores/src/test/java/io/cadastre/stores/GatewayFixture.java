package io.cadastre.stores;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cadastre.client.LoadOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.config.ConfigScope;
import io.cadastre.core.config.ConfigurationLoader;
import io.cadastre.core.net.FreePorts;
import io.cadastre.core.testing.Waits;
import io.cadastre.gateway.Gateway;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.ufs.s3.S3Server;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.S3Object;

/** A master with a bucket's prefix mounted at {@code /m}, and a gateway, all in this process. */
public final class GatewayFixture implements AutoCloseable {
  public static final String ROOT = BucketFixture.PREFIX;
  public static final String SECRET = "a-secret-for-tests";

  /** The superuser's key, for all buckets. */
  public static final String ADMIN = "ADMIN";

  /** The key of the user alice, who may write {@code alice/} and read {@code shared/}. */
  public static final String ALICE = "ALICE";

  public final String bucket;
  public final TestMaster master;
  public final Gateway gateway;
  public final S3Client s3;
  public final S3Client bare;
  public final Map<String, String> settings = new HashMap<>();

  /** The master and the gateway reach the store with these mount options. */
  public GatewayFixture(Path directory, BucketFixture store, Map<String, String> options)
      throws IOException {
    this(directory, store, options, TestMaster.in(directory.resolve("master")).caching());
  }

  /** Starts this master. */
  public GatewayFixture(
      Path directory, BucketFixture store, Map<String, String> options, TestMaster configured)
      throws IOException {
    bucket = URI.create(store.uri()).getHost();
    master =
        configured
            .with("cadastre.security.authentication", "simple, token")
            .with("cadastre.security.impersonation.rules", "gateway=*")
            .start();
    master
        .client()
        .mount(
            "/m",
            store.uri(),
            MountOptions.DEFAULT.withWritable(true).withMode(0755).withProperties(options));
    Path keys = Files.createTempFile(directory, "keys", "");
    Files.write(
        keys,
        List.of(
            "%s %s user=%s purge=*"
                .formatted(ADMIN, SECRET, master.client().whoAmI().value().getUser()),
            "%1$s %2$s user=alice rw=%3$s/alice ro=%3$s/shared"
                .formatted(ALICE, SECRET, store.uri())));
    options.forEach((name, value) -> settings.put("cadastre.gateway." + name, value));
    settings.put("cadastre.gateway.keys.file", keys.toString());
    gateway = startGateway(Map.of());
    s3 = client(gateway.url(), ADMIN, SECRET);
    bare = client(URI.create(store.options().get("s3.endpoint")), S3Server.KEY_ID, S3Server.SECRET);
  }

  /** Starts another gateway. The names of its settings omit {@code cadastre.gateway.}. */
  public Gateway startGateway(Map<String, String> overrides) {
    return startGateway(overrides, master.client());
  }

  public Gateway startGateway(Map<String, String> overrides, MetadataClient cluster) {
    Map<String, String> all = new HashMap<>(settings);
    all.put("cadastre.gateway.port", FreePorts.find(1).get(0).toString());
    overrides.forEach((name, value) -> all.put("cadastre.gateway." + name, value));
    return new Gateway(
        ConfigurationLoader.load(ConfigScope.CLIENT, all), cluster, ReadOptions.DEFAULT);
  }

  /** A client without retries, which would hide errors. */
  public static S3Client client(URI endpoint, String id, String secret) {
    return S3Client.builder()
        .endpointOverride(endpoint)
        .forcePathStyle(true)
        .region(Region.US_EAST_1)
        .httpClientBuilder(Apache5HttpClient.builder().socketTimeout(Waits.TIMEOUT))
        .overrideConfiguration(settings -> settings.retryStrategy(AwsRetryStrategy.doNotRetry()))
        .credentialsProvider(
            StaticCredentialsProvider.create(AwsBasicCredentials.create(id, secret)))
        .build();
  }

  public void load() {
    master
        .client()
        .loadMetadata(
            "/m", LoadOptions.DEFAULT.withRecursive(true).withForce(true), progress -> {});
  }

  public void put(S3Client client, String key, String text) {
    client.putObject(r -> r.bucket(bucket).key(ROOT + key), RequestBody.fromString(text));
  }

  public String get(S3Client client, String key) {
    return client.getObjectAsBytes(r -> r.bucket(bucket).key(ROOT + key)).asUtf8String();
  }

  public void copy(S3Client client, String source, String key) {
    client.copyObject(r ->
        r.sourceBucket(bucket)
            .sourceKey(ROOT + source)
            .destinationBucket(bucket)
            .destinationKey(ROOT + key));
  }

  public void deleteAll(S3Client client, String... keys) {
    List<ObjectIdentifier> objects =
        Stream.of(keys).map(key -> ObjectIdentifier.builder().key(ROOT + key).build()).toList();
    client.deleteObjects(r -> r.bucket(bucket).delete(delete -> delete.objects(objects)));
  }

  public void uploadInParts(S3Client client, String key, String text) {
    String id = client.createMultipartUpload(r -> r.bucket(bucket).key(ROOT + key)).uploadId();
    String etag =
        client
            .uploadPart(
                r -> r.bucket(bucket).key(ROOT + key).uploadId(id).partNumber(1),
                RequestBody.fromString(text))
            .eTag();
    CompletedPart part = CompletedPart.builder().partNumber(1).eTag(etag).build();
    client.completeMultipartUpload(r ->
        r.bucket(bucket)
            .key(ROOT + key)
            .uploadId(id)
            .multipartUpload(upload -> upload.parts(part)));
  }

  /** All objects below a prefix, each as {@link #describe} has it. */
  public List<String> list(S3Client client, String prefix) {
    return client
        .listObjectsV2Paginator(r -> r.bucket(bucket).prefix(ROOT + prefix).encodingType("url"))
        .contents()
        .stream()
        .map(GatewayFixture::describe)
        .toList();
  }

  public static String describe(S3Object object) {
    return "%s %d %s %d %s"
        .formatted(
            object.key(),
            object.size(),
            object.eTag(),
            object.lastModified().getEpochSecond(),
            object.storageClassAsString());
  }

  public String metrics() {
    return send(gateway.url(), "GET /_metrics HTTP/1.0\r\n\r\n");
  }

  public long servedPages() {
    return metrics()
        .lines()
        .filter(line -> line.startsWith("cadastre_gateway_pages_served_total "))
        .mapToLong(line -> Long.parseLong(line.substring(line.indexOf(' ') + 1)))
        .sum();
  }

  /** The text of a request that the SDK has signed. A header is {@code NAME:VALUE}. */
  public String signed(String method, String target, String body, String... headers) {
    SdkHttpRequest.Builder request =
        SdkHttpRequest.builder()
            .method(SdkHttpMethod.fromValue(method))
            .uri(URI.create(gateway.url() + target))
            .putHeader("Content-Length", "" + body.length());
    Stream.of(headers)
        .map(header -> header.split(":", 2))
        .forEach(parts -> request.putHeader(parts[0], parts[1]));
    StringBuilder text = new StringBuilder(method + " " + target + " HTTP/1.1\r\n");
    AwsV4HttpSigner.create()
        .sign(signing ->
            signing
                .identity(AwsBasicCredentials.create(ADMIN, SECRET))
                .request(request.build())
                .payload(ContentStreamProvider.fromUtf8String(body))
                .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, "s3")
                .putProperty(AwsV4HttpSigner.REGION_NAME, "us-east-1")
                .putProperty(AwsV4HttpSigner.DOUBLE_URL_ENCODE, false)
                .putProperty(AwsV4HttpSigner.NORMALIZE_PATH, false))
        .request()
        .forEachHeader((name, values) -> text.append(name + ": " + values.get(0) + "\r\n"));
    return text + "\r\n" + body;
  }

  /** Sends the text, closes the output, and returns everything that the gateway sends. */
  public static String send(URI url, String request) {
    try (Socket socket = new Socket(url.getHost(), url.getPort())) {
      socket.getOutputStream().write(request.getBytes(UTF_8));
      socket.shutdownOutput();
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    s3.close();
    bare.close();
    gateway.close();
    master.close();
  }
}
