package io.cadastre.stores.writes;

import io.cadastre.stores.DemandingStoreFixture;
import io.cadastre.stores.ReadableStore;
import io.cadastre.ufs.s3.DemandingBucket;
import java.nio.file.Path;

/** Changes through a master in a bucket with new ETags, a policy and transient errors. */
class DemandingWriteThroughTest extends AbstractWriteThroughTest {
  @Override
  ReadableStore open(Path directory) {
    return new DemandingStoreFixture(directory, DemandingBucket.AWS);
  }
}
