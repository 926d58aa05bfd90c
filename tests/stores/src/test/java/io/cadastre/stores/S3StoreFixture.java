package io.cadastre.stores;

import io.cadastre.ufs.s3.QueueServer;
import io.cadastre.ufs.s3.S3Server;
import java.nio.file.Path;

/** A bucket in s3proxy. */
public class S3StoreFixture extends BucketFixture {
  private final S3Server server;

  public S3StoreFixture(Path directory) {
    this(directory, new S3Server());
  }

  private S3StoreFixture(Path directory, S3Server server) {
    super(directory, server.endpoint(), S3Server.BUCKET);
    this.server = server;
  }

  public final S3Server server() {
    return server;
  }

  /** S3's event notification for a path, in which a space is encoded as a plus sign. */
  public final String notification(String event, String encodedPath) {
    return QueueServer.notification(event, S3Server.BUCKET, PREFIX + encodedPath);
  }

  @Override
  public void close() {
    super.close();
    server.close();
  }
}
