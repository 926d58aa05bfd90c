package io.cadastre.stores.writes;

import io.cadastre.stores.ReadableStore;
import io.cadastre.stores.S3StoreFixture;
import java.nio.file.Path;

/** What changes through a master make of an S3 bucket. */
class S3WriteThroughTest extends AbstractWriteThroughTest {
  @Override
  ReadableStore open(Path directory) {
    return new S3StoreFixture(directory);
  }
}
