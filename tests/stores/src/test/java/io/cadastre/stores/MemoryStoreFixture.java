package io.cadastre.stores;

import io.cadastre.ufs.s3.MemoryBucket;
import io.cadastre.ufs.s3.MemoryS3;
import java.nio.file.Path;

/** A {@link MemoryBucket}, by default without faults. Closes its server. */
public final class MemoryStoreFixture extends BucketFixture {
  private final MemoryS3 server;

  public MemoryStoreFixture(Path directory) {
    this(directory, new MemoryS3(new MemoryBucket()));
  }

  public MemoryStoreFixture(Path directory, MemoryS3 server) {
    super(directory, server.endpoint(), "memory");
    this.server = server;
  }

  @Override
  public void close() {
    super.close();
    server.close();
  }
}
