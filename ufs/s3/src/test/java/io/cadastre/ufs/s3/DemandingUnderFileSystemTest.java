package io.cadastre.ufs.s3;

import io.cadastre.ufs.spi.UfsSettings;
import io.cadastre.ufs.spi.UnderFileSystem;
import io.cadastre.ufs.spi.UnderFileSystems;
import io.cadastre.ufs.testing.AbstractUnderFileSystemTest;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** The contract of all stores, on each {@link DemandingBucket}. */
@ParameterizedClass
@EnumSource(DemandingBucket.class)
class DemandingUnderFileSystemTest extends AbstractUnderFileSystemTest {
  private final DemandingBucket kind;
  @AutoClose private final MemoryS3 server;

  DemandingUnderFileSystemTest(DemandingBucket kind) {
    this.kind = kind;
    server = kind.start();
  }

  @Override
  protected UnderFileSystem open(UfsSettings settings) {
    return new UnderFileSystems().open("s3://bucket/root", settings);
  }

  @Override
  protected UfsSettings settings() {
    return UfsSettings.of(kind.options(server));
  }

  @Override
  protected void writeOutside(String path, int size) {
    server.bucket.write("root/" + path, new byte[size]);
  }

  @Override
  protected void linkOutside(String path, String target) {
    throw new UnsupportedOperationException();
  }
}
