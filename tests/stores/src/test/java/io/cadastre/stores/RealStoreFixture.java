package io.cadastre.stores;

import io.cadastre.ufs.s3.RealS3;
import io.cadastre.ufs.s3.RealS3Server;
import java.nio.file.Path;

/** A bucket in a {@link RealS3} server, which is stopped with the fixture. */
public class RealStoreFixture extends BucketFixture {
  private final RealS3Server server;

  /** The bucket is named after the server, such as {@code minio-bucket}. */
  public RealStoreFixture(Path directory, RealS3 kind) {
    this(directory, kind.start(directory), kind + "-bucket");
  }

  public RealStoreFixture(Path directory, RealS3Server server, String bucket) {
    super(directory, server.endpoint(), server.newBucket(bucket));
    this.server = server;
  }

  public final RealS3Server server() {
    return server;
  }

  @Override
  public void close() {
    super.close();
    server.close();
  }
}
