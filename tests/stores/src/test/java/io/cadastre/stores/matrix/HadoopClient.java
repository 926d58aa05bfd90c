package io.cadastre.stores.matrix;

import io.cadastre.ufs.hdfs.TestCluster;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.LocalFileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.util.functional.RemoteIterators;

/** Cadastre or any store through Hadoop's {@link FileSystem}. */
final class HadoopClient implements Client {
  private final Configuration configuration = new Configuration();

  HadoopClient() {
    configuration.set("fs.defaultFS", "cadastre:///");
    configuration.set("fs.cadastre.masters", System.getenv("MATRIX_MASTER"));
    configuration.set("fs.s3a.endpoint", System.getenv("AWS_ENDPOINT_URL"));
    configuration.set("fs.s3a.endpoint.region", System.getenv("AWS_REGION"));
    configuration.set("fs.s3a.path.style.access", "true");
    configuration.set("dfs.replication", "1");
    TestCluster.QUICK_CLOSE.forEach(configuration::set);
  }

  private static Path at(String path) {
    return new Path(path.replace("s3://", "s3a://"));
  }

  /** On a disk, Hadoop's checksum files would change the tree. */
  private FileSystem files(String path) throws IOException {
    FileSystem files = at(path).getFileSystem(configuration);
    return files instanceof LocalFileSystem local ? local.getRaw() : files;
  }

  private static Entry entry(FileStatus status) {
    return new Entry(status.getPath(), status.isDirectory() ? NO_SIZE : status.getLen());
  }

  @Override
  public long size(String file) throws IOException {
    try {
      return files(file).getFileStatus(at(file)).getLen();
    } catch (FileNotFoundException e) {
      return NO_SIZE;
    }
  }

  @Override
  public Stream<Entry> list(String directory) throws IOException {
    return Stream.of(files(directory).listStatus(at(directory))).map(HadoopClient::entry);
  }

  /** Avoids {@code listFiles} on a disk, where it starts a process for each file. */
  @Override
  public Stream<Entry> listRecursively(String directory) throws IOException {
    if (directory.startsWith("file:")) {
      List<Entry> found = new ArrayList<>(list(directory).toList());
      for (int index = 0; index < found.size(); index++) {
        if (found.get(index).size() == NO_SIZE) {
          list(found.get(index).path().toString()).forEach(found::add);
        }
      }
      return found.stream();
    }
    return RemoteIterators.toList(files(directory).listFiles(at(directory), true)).stream()
        .map(HadoopClient::entry);
  }

  @Override
  public Stream<Entry> glob(String directory, String pattern) throws IOException {
    return Stream.of(files(directory).globStatus(at(directory + "/" + pattern)))
        .map(HadoopClient::entry);
  }

  @Override
  public long totalBytes(String directory) throws IOException {
    return files(directory).getContentSummary(at(directory)).getLength();
  }

  @Override
  public byte[] read(String file) throws IOException {
    try (InputStream in = files(file).open(at(file))) {
      return in.readAllBytes();
    }
  }

  @Override
  public void create(String file, byte[] contents) throws IOException {
    try (OutputStream out = files(file).create(at(file))) {
      out.write(contents);
    }
  }

  @Override
  public void rename(String file, String target) throws IOException {
    files(file).rename(at(file), at(target));
  }

  @Override
  public void delete(String file) throws IOException {
    files(file).delete(at(file), false);
  }
}
