package io.cadastre.ufs.s3;

import io.cadastre.ufs.s3.RealS3.Limit;
import io.cadastre.ufs.spi.UfsFiles;
import io.cadastre.ufs.spi.UfsSettings;
import io.cadastre.ufs.spi.UnderFileSystems;
import io.cadastre.ufs.testing.AbstractUfsFilesTest;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** The contract of backup repositories, on each selected {@link RealS3}. */
@ParameterizedClass
@MethodSource(RealS3.SELECTED)
class RealFilesTest extends AbstractUfsFilesTest {
  private static RealS3Server server;

  @Parameter RealS3 kind;
  private String bucket;

  @BeforeParameterizedClassInvocation
  static void start(RealS3 kind, @TempDir Path directory) {
    server = kind.start(directory);
  }

  @AfterParameterizedClassInvocation
  static void stop() {
    if (server != null) {
      server.close();
      server = null;
    }
  }

  @Override
  protected void makeRoot() {
    bucket = server.newBucket();
  }

  @Override
  protected Map<String, String> options() {
    return server.options();
  }

  @Override
  protected boolean createsExclusively() {
    return !kind.has(Limit.NO_CONDITIONAL_CREATES);
  }

  @Override
  protected UfsFiles open(UfsSettings settings) {
    return new UnderFileSystems().openFiles("s3://" + bucket + "/some/root", settings);
  }
}
