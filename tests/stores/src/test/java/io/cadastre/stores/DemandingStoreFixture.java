package io.cadastre.stores;

import io.cadastre.ufs.s3.DemandingBucket;
import io.cadastre.ufs.s3.MemoryS3;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;

/** A {@link DemandingBucket}, named after its kind. */
public final class DemandingStoreFixture extends BucketFixture {
  private final DemandingBucket kind;
  private final MemoryS3 server;

  public DemandingStoreFixture(Path directory, DemandingBucket kind) {
    this(directory, kind, kind.start());
  }

  private DemandingStoreFixture(Path directory, DemandingBucket kind, MemoryS3 server) {
    super(directory, server.endpoint(), "demanding-" + kind.name().toLowerCase(Locale.ROOT));
    this.kind = kind;
    this.server = server;
  }

  @Override
  String encryption() {
    return "aws:kms";
  }

  @Override
  public Map<String, String> options() {
    Map<String, String> options = kind.options(server);
    options.putAll(super.options());
    return options;
  }

  @Override
  public void close() {
    super.close();
    server.close();
  }
}
