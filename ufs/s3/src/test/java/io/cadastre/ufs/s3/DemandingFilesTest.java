package io.cadastre.ufs.s3;

import io.cadastre.ufs.spi.UfsFiles;
import io.cadastre.ufs.spi.UfsSettings;
import io.cadastre.ufs.spi.UnderFileSystems;
import io.cadastre.ufs.testing.AbstractUfsFilesTest;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;

/** The contract of backup repositories, on a {@link DemandingBucket}. */
class DemandingFilesTest extends AbstractUfsFilesTest {
  @AutoClose private MemoryS3 server;

  @Override
  protected void makeRoot() {
    server = DemandingBucket.AWS.start();
  }

  @Override
  protected Map<String, String> options() {
    return DemandingBucket.AWS.options(server);
  }

  @Override
  protected UfsFiles open(UfsSettings settings) {
    return new UnderFileSystems().openFiles("s3://bucket/root", settings);
  }
}
