package io.cadastre.ufs.s3;

import io.cadastre.core.path.NamespacePath;
import io.cadastre.ufs.spi.UfsSettings;
import io.cadastre.ufs.spi.UnderFileSystem;
import io.cadastre.ufs.spi.UnderFileSystems;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import org.gaul.s3proxy.S3Proxy;
import org.gaul.s3proxy.auth.AuthenticationType;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.client.config.SdkAdvancedClientOption;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

/** An s3proxy of this process over objects in memory, with one bucket. Speaks real HTTP. */
public final class S3Server implements AutoCloseable {
  public static final String BUCKET = "bucket";

  // Garage accepts only keys of this form.
  public static final String KEY_ID = "GK" + "0".repeat(24);
  public static final String SECRET = "1".repeat(64);

  static final String PASSWORD = "changeit";

  /** The order that S3 promises. */
  static final Comparator<String> UTF8 = NamespacePath::compareNames;

  /** The order of Java's strings. */
  static final Comparator<String> UTF16 = Comparator.naturalOrder();

  private final S3Proxy proxy;
  private final boolean secure;
  final TreeMapBlobStore objects;

  public S3Server() {
    this(UTF8, AuthenticationType.AWS_V4, null);
  }

  /**
   * @param keyStore for https; null for http
   */
  S3Server(Comparator<String> order, AuthenticationType authentication, Path keyStore) {
    objects = new TreeMapBlobStore(order);
    objects.make(BUCKET);
    secure = keyStore != null;
    S3Proxy.Builder builder =
        S3Proxy.builder().blobStore(objects).ignoreUnknownHeaders(true).jettyMaxThreads(40);
    if (authentication == AuthenticationType.NONE) {
      builder.awsAuthentication(authentication, null, null);
    } else {
      builder.awsAuthentication(authentication, KEY_ID, SECRET);
    }
    if (secure) {
      builder.secureEndpoint(URI.create("https://127.0.0.1:0"));
      builder.keyStore(keyStore.toUri().toString(), PASSWORD);
    } else {
      builder.endpoint(URI.create("http://127.0.0.1:0"));
    }
    proxy = builder.build();
    try {
      proxy.start();
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  public URI endpoint() {
    return URI.create(
        secure
            ? "https://127.0.0.1:" + proxy.getSecurePort()
            : "http://127.0.0.1:" + proxy.getPort());
  }

  public InetSocketAddress address() {
    return new InetSocketAddress("127.0.0.1", endpoint().getPort());
  }

  /** Makes an object of so many bytes, or changes it, without a request. */
  public void write(String key, int size) {
    objects.write(BUCKET, key, size);
  }

  /** Makes an object with these bytes, without a request. */
  public void write(String key, byte[] bytes) {
    objects.write(BUCKET, key, bytes);
  }

  /** The objects whose keys begin like this, by the rest of their keys. */
  public Map<String, byte[]> contents(String prefix) {
    return objects.contents(BUCKET, prefix);
  }

  /** Lets so many objects be copied or deleted, and makes later requests wait; -1 releases them. */
  public void holdAfter(long changes) {
    objects.holdAfter(changes);
  }

  /** Whether the changes that {@link #holdAfter} allowed have happened. */
  public boolean isHolding() {
    return objects.isHolding();
  }

  /** Removes all objects, without a request. */
  public void clear() {
    objects.make(BUCKET);
  }

  /**
   * A client for an endpoint that accepts the key. Its user agent distinguishes it from a master.
   */
  public static S3Client client(URI endpoint) {
    return client(endpoint, KEY_ID, SECRET);
  }

  public static S3Client client(URI endpoint, String keyId, String secret) {
    return S3Client.builder()
        .endpointOverride(endpoint)
        .forcePathStyle(true)
        // Ceph 16 refuses the SDK's checksum trailers, and its empty chunked bodies.
        .serviceConfiguration(service -> service.chunkedEncodingEnabled(false))
        .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
        .overrideConfiguration(settings ->
            settings.putAdvancedOption(SdkAdvancedClientOption.USER_AGENT_PREFIX, "fixture"))
        .region(Region.US_EAST_1)
        .httpClientBuilder(Apache5HttpClient.builder())
        .credentialsProvider(
            StaticCredentialsProvider.create(AwsBasicCredentials.create(keyId, secret)))
        .build();
  }

  /** Options that lead to an endpoint, with the right key. */
  static Map<String, String> options(URI endpoint) {
    Map<String, String> options = new HashMap<>();
    options.put("s3.endpoint", endpoint.toString());
    options.put("s3.access.key.id", KEY_ID);
    options.put("s3.secret.key", SECRET);
    return options;
  }

  Map<String, String> options() {
    return options(endpoint());
  }

  UnderFileSystem open(String prefix) {
    return open(prefix, options());
  }

  static UnderFileSystem open(String prefix, Map<String, String> options) {
    return new UnderFileSystems().open("s3://" + BUCKET + "/" + prefix, UfsSettings.of(options));
  }

  @Override
  public void close() {
    try {
      proxy.stop();
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }
}
