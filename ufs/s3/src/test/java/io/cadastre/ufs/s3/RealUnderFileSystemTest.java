package io.cadastre.ufs.s3;

import io.cadastre.ufs.spi.UfsSettings;
import io.cadastre.ufs.spi.UnderFileSystem;
import io.cadastre.ufs.spi.UnderFileSystems;
import io.cadastre.ufs.testing.AbstractUnderFileSystemTest;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;
import software.amazon.awssdk.core.sync.RequestBody;

/** The contract of all stores, on each selected {@link RealS3} with the default mount options. */
@ParameterizedClass
@MethodSource(RealS3.SELECTED)
class RealUnderFileSystemTest extends AbstractUnderFileSystemTest {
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
  protected UnderFileSystem open(UfsSettings settings) {
    bucket = server.newBucket();
    List.of("some/root-2", "some/roo", "some/root0/x").forEach(outside -> put(outside, 1));
    return new UnderFileSystems().open("s3://" + bucket + "/some/root", settings);
  }

  @Override
  protected UfsSettings settings() {
    return UfsSettings.of(server.options());
  }

  @Override
  protected void writeOutside(String path, int size) {
    put("some/root/" + path, size);
  }

  private void put(String key, int size) {
    server
        .client()
        .putObject(r -> r.bucket(bucket).key(key), RequestBody.fromBytes(new byte[size]));
  }

  @Override
  protected void linkOutside(String path, String target) {
    throw new UnsupportedOperationException();
  }
}
