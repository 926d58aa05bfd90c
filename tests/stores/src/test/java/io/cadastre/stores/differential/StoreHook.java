package io.cadastre.stores.differential;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.EnumSet;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.hadoop.fs.CreateFlag;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FSDataOutputStreamBuilder;
import org.apache.hadoop.fs.FSInputStream;
import org.apache.hadoop.fs.LocalFileSystem;
import org.apache.hadoop.fs.Options.ChecksumOpt;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.impl.OpenFileParameters;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.fs.s3a.S3AFileSystem;
import org.apache.hadoop.hdfs.DistributedFileSystem;
import org.apache.hadoop.util.Progressable;

/** Runs at each step of this thread in a store. A read returns at most one byte. */
interface StoreHook {
  ThreadLocal<StoreHook> CURRENT = new ThreadLocal<>();

  /** Hadoop's settings for the stores' own file systems with this hook. */
  Map<String, String> SETTINGS =
      Map.of(
          "fs.file.impl", Local.class.getName(),
          "fs.hdfs.impl", Hdfs.class.getName(),
          "fs.s3a.impl", Bucket.class.getName());

  void beforeRead(Path file) throws IOException;

  /** Runs before a file is created, and on a disk also before each write and after the close. */
  void atWrite() throws IOException;

  private static void writing() throws IOException {
    if (CURRENT.get() != null) {
      CURRENT.get().atWrite();
    }
  }

  final class Local extends LocalFileSystem {
    public Local() {
      super(
          new ForklessFileSystem() {
            @Override
            public FSDataInputStream open(Path file, int bufferSize) throws IOException {
              return hooked(file, super.open(file, bufferSize));
            }

            @Override
            protected OutputStream createOutputStreamWithMode(
                Path file, boolean append, FsPermission mode) throws IOException {
              writing();
              return hooked(super.createOutputStreamWithMode(file, append, mode));
            }
          });
    }
  }

  final class Hdfs extends DistributedFileSystem {
    @Override
    public FSDataOutputStream create(
        Path file,
        FsPermission mode,
        EnumSet<CreateFlag> flags,
        int bufferSize,
        short replication,
        long blockSize,
        Progressable progress,
        ChecksumOpt checksums)
        throws IOException {
      writing();
      return super.create(
          file, mode, flags, bufferSize, replication, blockSize, progress, checksums);
    }

    @Override
    public FSDataInputStream open(Path file, int bufferSize) throws IOException {
      return hooked(file, super.open(file, bufferSize));
    }
  }

  final class Bucket extends S3AFileSystem {
    @Override
    public FSDataOutputStreamBuilder<?, ?> createFile(Path file) {
      try {
        writing();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      return super.createFile(file);
    }

    @Override
    public CompletableFuture<FSDataInputStream> openFileWithOptions(
        Path file, OpenFileParameters parameters) throws IOException {
      return super.openFileWithOptions(file, parameters).thenApply(in -> hooked(file, in));
    }
  }

  private static OutputStream hooked(OutputStream file) {
    return new FilterOutputStream(file) {
      @Override
      public void write(int value) throws IOException {
        writing();
        out.write(value);
      }

      @Override
      public void close() throws IOException {
        out.close();
        writing();
      }
    };
  }

  private static FSDataInputStream hooked(Path file, FSDataInputStream in) {
    StoreHook hook = CURRENT.get();
    if (hook == null) {
      return in;
    }
    return new FSDataInputStream(
        new FSInputStream() {
          @Override
          public int read() throws IOException {
            hook.beforeRead(file);
            return in.read();
          }

          @Override
          public int read(byte[] buffer, int offset, int length) throws IOException {
            hook.beforeRead(file);
            return in.read(buffer, offset, Math.min(1, length));
          }

          @Override
          public void seek(long position) throws IOException {
            in.seek(position);
          }

          @Override
          public long getPos() throws IOException {
            return in.getPos();
          }

          @Override
          public boolean seekToNewSource(long position) {
            return false;
          }

          @Override
          public void close() throws IOException {
            in.close();
          }
        });
  }
}
