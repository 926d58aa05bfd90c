package io.cadastre.stores.matrix;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.util.concurrent.Uninterruptibles;
import io.cadastre.stores.BucketFixture;
import io.cadastre.stores.HdfsStoreFixture;
import io.cadastre.stores.MemoryStoreFixture;
import io.cadastre.ufs.s3.MemoryBucket;
import io.cadastre.ufs.s3.MemoryBucket.Answer;
import io.cadastre.ufs.s3.MemoryS3;
import io.cadastre.ufs.s3.StoredObject;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.commons.io.FileUtils;
import org.apache.hadoop.crypto.CryptoProtocolVersion;
import org.apache.hadoop.fs.CreateFlag;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.hdfs.protocol.ClientProtocol;
import org.apache.hadoop.hdfs.protocol.HdfsFileStatus;
import org.apache.hadoop.hdfs.server.namenode.FSNamesystem;
import org.apache.hadoop.io.EnumSetWritable;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.core.LogEvent;
import org.apache.logging.log4j.core.Logger;
import org.apache.logging.log4j.core.config.Configurator;
import org.apache.logging.log4j.core.filter.AbstractFilter;

/**
 * A store in this process. Its methods bypass the network, so that a million files are cheap to
 * create.
 */
abstract sealed class Store {
  final LongAdder requests = new LongAdder();
  volatile boolean hasLatency;

  /**
   * @param port of S3 or WebHDFS
   */
  record Description(String uri, Map<String, String> options, int port) {}

  abstract Description describe();

  abstract void write(String path, int size) throws IOException;

  abstract long size(String path) throws IOException;

  /** Removes a file or a subtree, if it exists. */
  abstract void remove(String path) throws IOException;

  /** Has the latency of the bucket in {@code scripts/bench planning}. */
  static final class Bucket extends Store {
    private static final Duration REQUEST_LATENCY = Duration.ofMillis(20);
    private static final Duration KEY_LATENCY = Duration.ofNanos(100_000);
    private static final Pattern KEY_COUNT = Pattern.compile("<KeyCount>(\\d+)");

    private final MemoryBucket bucket = new MemoryBucket();
    private final MemoryS3 server = new MemoryS3(bucket);
    private final MemoryStoreFixture fixture;

    Bucket(Path directory) {
      fixture = new MemoryStoreFixture(directory, server);
      server.between((_, store) -> {
        long start = System.nanoTime();
        requests.increment();
        Answer answer = store.get();
        if (hasLatency) {
          Matcher count = KEY_COUNT.matcher(new String(answer.body(), UTF_8));
          Duration ofKeys =
              KEY_LATENCY.multipliedBy(count.find() ? Long.parseLong(count.group(1)) : 0);
          Uninterruptibles.sleepUninterruptibly(
              REQUEST_LATENCY.plus(ofKeys).minusNanos(System.nanoTime() - start));
        }
        return answer;
      });
    }

    @Override
    Description describe() {
      return new Description(fixture.uri(), fixture.options(), server.address().getPort());
    }

    @Override
    void write(String path, int size) {
      bucket.write(BucketFixture.PREFIX + path, new byte[size]);
    }

    @Override
    long size(String path) {
      return bucket
          .object(BucketFixture.PREFIX + path)
          .map(StoredObject::size)
          .orElse(Client.NO_SIZE);
    }

    @Override
    void remove(String path) {
      bucket.remove(BucketFixture.PREFIX + path);
      bucket.objects(BucketFixture.PREFIX + path + "/").keySet().forEach(bucket::remove);
    }
  }

  /** Counts the lines of the NameNode's audit log, which has no heartbeats and includes WebHDFS. */
  static final class Hdfs extends Store {
    private static final String WRITER = "matrix";
    private static final long BLOCK_BYTES = 128 << 20;

    private final HdfsStoreFixture fixture;
    private final ClientProtocol nameNode;
    private final String root;

    Hdfs(Path directory) {
      fixture = new HdfsStoreFixture(directory);
      nameNode = fixture.cluster().cluster().getNameNodeRpc();
      root = URI.create(fixture.uri()).getPath() + "/";
      String audit = FSNamesystem.class.getName() + ".audit";
      Configurator.setLevel(audit, Level.INFO);
      ((Logger) LogManager.getLogger(audit))
          .addFilter(
              new AbstractFilter() {
                @Override
                public Result filter(LogEvent event) {
                  requests.increment();
                  return Result.DENY;
                }
              });
    }

    @Override
    Description describe() {
      int port = fixture.cluster().cluster().getNameNode().getHttpAddress().getPort();
      return new Description(fixture.uri(), fixture.options(), port);
    }

    @Override
    void write(String path, int size) throws IOException {
      if (size > 0) {
        fixture.write(path, size);
        return;
      }
      HdfsFileStatus file =
          nameNode.create(
              root + path,
              new FsPermission("644"),
              WRITER,
              new EnumSetWritable<>(EnumSet.of(CreateFlag.CREATE)),
              true,
              (short) 1,
              BLOCK_BYTES,
              CryptoProtocolVersion.supported(),
              null,
              null);
      nameNode.complete(root + path, WRITER, null, file.getFileId());
    }

    @Override
    long size(String path) throws IOException {
      HdfsFileStatus file = nameNode.getFileInfo(root + path);
      return file == null ? Client.NO_SIZE : file.getLen();
    }

    @Override
    void remove(String path) {
      fixture.remove(path);
    }
  }

  static final class Disk extends Store {
    private final Path root;

    Disk(Path root) {
      this.root = root;
    }

    @Override
    Description describe() {
      return new Description("file://" + root, Map.of(), 0);
    }

    @Override
    void write(String path, int size) throws IOException {
      FileUtils.writeByteArrayToFile(root.resolve(path).toFile(), new byte[size]);
    }

    @Override
    long size(String path) throws IOException {
      return new NioClient().size(root + "/" + path);
    }

    @Override
    void remove(String path) {
      FileUtils.deleteQuietly(root.resolve(path).toFile());
    }
  }
}
