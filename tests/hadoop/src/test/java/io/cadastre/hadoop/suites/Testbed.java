package io.cadastre.hadoop.suites;

import io.cadastre.client.AttributeChanges;
import io.cadastre.client.MountOptions;
import io.cadastre.hadoop.CadastreFs;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.ufs.s3.MemoryBucket;
import io.cadastre.ufs.s3.MemoryS3;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivilegedExceptionAction;
import java.util.Map;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.AbstractFileSystem;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.RawLocalFileSystem;
import org.apache.hadoop.fs.local.RawLocalFs;
import org.apache.hadoop.security.UserGroupInformation;

/** A disk, two buckets in memory, and a master. The clients' user is not a superuser. */
final class Testbed implements AutoCloseable {
  enum Store {
    DISK,
    BUCKET
  }

  private final UserGroupInformation user =
      UserGroupInformation.createRemoteUser(System.getProperty("user.name"));
  private final MemoryS3 bareBucket = new MemoryS3(new MemoryBucket());
  private final MemoryS3 mountedBucket = new MemoryS3(new MemoryBucket());
  private final Configuration configuration = new Configuration();
  private final Path directory;
  private final TestMaster master;

  Testbed(Path directory) {
    this.directory = directory;
    master = TestMaster.in(directory.resolve("master")).withInMemoryJournal().withHttp().start();
    master.client().setAttributes("/", AttributeChanges.NONE.owner(user.getUserName()));
    configuration.set("fs.cadastre.masters", master.httpAddress().toString());
    configuration.set("fs.AbstractFileSystem.cadastre.impl", CadastreFs.class.getName());
    // Cadastre neither writes nor hides checksum files.
    configuration.set("fs.AbstractFileSystem.file.impl", RawLocalFs.class.getName());
    configuration.set("fs.s3a.endpoint", mountedBucket.endpoint().toString());
    configuration.set("fs.s3a.bucket.bare.endpoint", bareBucket.endpoint().toString());
    configuration.set("fs.s3a.endpoint.region", "us-east-1");
    configuration.set("fs.s3a.path.style.access", "true");
    configuration.set(
        "fs.s3a.aws.credentials.provider", "org.apache.hadoop.fs.s3a.SimpleAWSCredentialsProvider");
    configuration.set("fs.s3a.access.key", "any");
    configuration.set("fs.s3a.secret.key", "any");
    configuration.set("fs.s3a.buffer.dir", directory.resolve("s3a").toString());
    configuration.set("fs.s3a.input.stream.type", "classic");
    configuration.set("fs.s3a.audit.enabled", "false");
    // Otherwise s3a copies with the SDK's asynchronous client, which is not on the class path.
    configuration.set("fs.s3a.multipart.uploads.enabled", "false");
    configuration.set("fs.s3a.optimized.copy.from.local.enabled", "false");
  }

  /** The store's own clients. */
  Target bare(Store store) throws IOException, InterruptedException {
    if (store == Store.BUCKET) {
      return target("s3a://bare/", "/tests");
    }
    URI uri = URI.create("file:///");
    FileSystem raw = new RawLocalFileSystem();
    raw.initialize(uri, configuration);
    return new Target(
        raw, AbstractFileSystem.get(uri, configuration), directory.resolve("bare").toString());
  }

  Target mounted(Store store) throws IOException, InterruptedException {
    MountOptions writable = MountOptions.DEFAULT.withWritable(true);
    if (store == Store.BUCKET) {
      Map<String, String> options =
          Map.of("s3.endpoint", mountedBucket.endpoint().toString(), "s3.anonymous", "true");
      master.client().mount("/m", "s3://mounted/", writable.withMode(0755).withProperties(options));
      master.client().setAttributes("/m", AttributeChanges.NONE.owner(user.getUserName()));
    } else {
      Path disk = Files.createDirectory(directory.resolve("mounted"));
      master.client().mount("/m", disk.toUri().toString(), writable);
    }
    return target("cadastre:///", "/m/tests");
  }

  /** The tests of the root delete all its entries, which a mount point does not allow. */
  Target withoutMounts() throws IOException, InterruptedException {
    return target("cadastre:///", "/tests");
  }

  private Target target(String root, String path) throws IOException, InterruptedException {
    URI uri = URI.create(root);
    PrivilegedExceptionAction<Target> open =
        () ->
            new Target(
                FileSystem.get(uri, configuration),
                AbstractFileSystem.get(uri, configuration),
                path);
    return user.doAs(open);
  }

  @Override
  public void close() throws IOException {
    try (master;
        bareBucket;
        mountedBucket) {
      FileSystem.closeAllForUGI(user);
    }
  }
}
