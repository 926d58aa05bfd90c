package io.cadastre.stores.committer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cadastre.client.DirectoryOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.hadoop.CadastreCommitterFactory;
import io.cadastre.hadoop.PendingJobs;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.ufs.s3.MemoryBucket;
import io.cadastre.ufs.s3.MemoryS3;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.security.PrivilegedExceptionAction;
import java.util.Map;
import java.util.TreeMap;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.LocatedFileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RemoteIterator;
import org.apache.hadoop.security.UserGroupInformation;

/**
 * A master with a bucket at {@code /m}, and the configuration of an engine that runs as an ordinary
 * user. The engine does not retry its requests to the bucket, except where a test asks for that.
 */
public final class Lake implements AutoCloseable {
  static final String FACTORY = "mapreduce.outputcommitter.factory.scheme.cadastre";

  public final MemoryBucket bucket = new MemoryBucket();
  public final MemoryS3 s3 = new MemoryS3(bucket);
  final TestMaster master;
  public final Configuration configuration = new Configuration();
  private final UserGroupInformation user = UserGroupInformation.createRemoteUser("engine");

  /** Work of the engine. */
  interface Work {
    void run() throws Exception;
  }

  public Lake(java.nio.file.Path directory) {
    this(directory, "");
  }

  /** Mounts only a prefix of the bucket. */
  Lake(java.nio.file.Path directory, String prefix) {
    master = TestMaster.in(directory).withInMemoryJournal().withHttp().start();
    client().createDirectory("/.commits", DirectoryOptions.DEFAULT.withMode(01777));
    client()
        .mount(
            "/m",
            "s3://bucket/" + prefix,
            MountOptions.DEFAULT.withWritable(true).withMode(0777).withProperties(options()));
    Map.of(
            "fs.s3a.endpoint", s3.endpoint().toString(),
            "fs.s3a.endpoint.region", "us-east-1",
            "fs.s3a.path.style.access", "true",
            "fs.s3a.aws.credentials.provider",
                "org.apache.hadoop.fs.s3a.AnonymousAWSCredentialsProvider",
            "fs.s3a.fast.upload.buffer", "array",
            "fs.s3a.input.stream.type", "classic",
            "fs.s3a.audit.enabled", "false",
            "fs.s3a.retry.interval", "1ms")
        .forEach(configuration::set);
    configuration.set("hadoop.tmp.dir", directory.resolve("hadoop").toString());
    configuration.set("fs.cadastre.masters", master.httpAddress().toString());
    configuration.set("fs.cadastre.committer.part.size", "5M");
    configuration.set(FACTORY, CadastreCommitterFactory.class.getName());
  }

  Map<String, String> options() {
    return Map.of(
        "s3.endpoint", s3.endpoint().toString(), "s3.anonymous", "true", "s3.conditions", "on");
  }

  /** A superuser's. */
  MetadataClient client() {
    return master.client();
  }

  void asEngine(Work work) throws Exception {
    as(user, work);
  }

  /** For work that starts threads, because from Java 24 on they do not inherit their user. */
  void asEngineProcess(Work work) throws Exception {
    UserGroupInformation before = UserGroupInformation.getLoginUser();
    UserGroupInformation.setLoginUser(user);
    try {
      work.run();
    } finally {
      UserGroupInformation.setLoginUser(before);
    }
  }

  static void as(UserGroupInformation user, Work work) throws Exception {
    user.doAs(
        (PrivilegedExceptionAction<Void>)
            () -> {
              work.run();
              return null;
            });
  }

  FileSystem files() throws IOException {
    return FileSystem.get(URI.create("cadastre:///"), configuration);
  }

  /** The contents of the objects below a directory of the mount, by their relative keys. */
  Map<String, String> stored(String directory) {
    Map<String, String> objects = new TreeMap<>();
    bucket
        .contents(directory + "/")
        .forEach((key, text) -> objects.put(key.substring(directory.length() + 1), text));
    objects.remove("");
    return objects;
  }

  /** The owner, mode and size of the files that the namespace has there. */
  Map<String, String> listed(String directory) throws IOException {
    Map<String, String> statuses = new TreeMap<>();
    RemoteIterator<LocatedFileStatus> all = files().listFiles(new Path("/m/" + directory), true);
    while (all.hasNext()) {
      LocatedFileStatus file = all.next();
      statuses.put(
          file.getPath().toUri().getPath().substring(("/m/" + directory + "/").length()),
          file.getOwner() + " " + file.getPermission() + " " + file.getLen());
    }
    return statuses;
  }

  /** Runs the command, and returns its exit code and output. */
  String pendingJobs(String... arguments) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    PendingJobs command = new PendingJobs(new PrintStream(out, true, UTF_8));
    command.setConf(configuration);
    return command.run(arguments) + "\n" + out.toString(UTF_8);
  }

  /** The entries of all jobs, and the leases. */
  long leftovers() {
    try (AppliedView view = master.view()) {
      return client().getStatus("/.commits").value().getChildCount() + view.leaseCount();
    }
  }

  @Override
  public void close() throws IOException {
    FileSystem.closeAllForUGI(user);
    master.close();
    s3.close();
  }
}
