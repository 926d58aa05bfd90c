package io.cadastre.stores.matrix;

import io.cadastre.ufs.s3.S3Server;
import java.net.URI;
import java.util.stream.Stream;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;

/** The bucket or the gateway through the AWS SDK. */
record SdkClient(S3Client s3) implements Client {
  private static final String BUCKET = "memory";

  SdkClient(String endpoint) {
    this(
        S3Server.client(
            URI.create(endpoint),
            System.getenv("AWS_ACCESS_KEY_ID"),
            System.getenv("AWS_SECRET_ACCESS_KEY")));
  }

  private static String key(String path) {
    return path.replace("s3://" + BUCKET + "/", "");
  }

  @Override
  public long size(String file) {
    try {
      return s3.headObject(r -> r.bucket(BUCKET).key(key(file))).contentLength();
    } catch (NoSuchKeyException e) {
      return NO_SIZE;
    }
  }

  @Override
  public Stream<Entry> list(String directory) {
    return pages(directory, "/");
  }

  @Override
  public Stream<Entry> listRecursively(String directory) {
    return pages(directory, null);
  }

  private Stream<Entry> pages(String directory, String delimiter) {
    return s3
        .listObjectsV2Paginator(
            r -> r.bucket(BUCKET).prefix(key(directory) + "/").delimiter(delimiter))
        .stream()
        .flatMap(page ->
            Stream.concat(
                page.contents().stream().map(object -> new Entry(object.key(), object.size())),
                page.commonPrefixes().stream()
                    .map(common -> new Entry(common.prefix().replaceFirst("/$", ""), NO_SIZE))));
  }

  @Override
  public byte[] read(String file) {
    return s3.getObjectAsBytes(r -> r.bucket(BUCKET).key(key(file))).asByteArray();
  }

  @Override
  public void create(String file, byte[] contents) {
    s3.putObject(r -> r.bucket(BUCKET).key(key(file)), RequestBody.fromBytes(contents));
  }

  @Override
  public void rename(String file, String target) {
    s3.copyObject(r ->
        r.sourceBucket(BUCKET)
            .sourceKey(key(file))
            .destinationBucket(BUCKET)
            .destinationKey(key(target)));
    delete(file);
  }

  @Override
  public void delete(String file) {
    s3.deleteObject(r -> r.bucket(BUCKET).key(key(file)));
  }
}
