package io.cadastre.cli.diagnostics;

import io.cadastre.core.file.PendingFile;
import io.cadastre.core.file.PendingFile.Option;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * A ZIP file with one top-level directory. It is written under a temporary name that only its owner
 * can read, and gets its real name when it is complete. Used by one thread.
 */
final class BundleArchive implements AutoCloseable {
  private final Path target;
  private final PendingFile pending;
  private final String directory;
  private final OutputStream buffer;
  private final ZipOutputStream zip;

  BundleArchive(Path target) throws IOException {
    this.target = target;
    directory = safe(target.getFileName().toString().replaceFirst("(?i)(?<=.)\\.zip$", ""));
    pending = PendingFile.beside(target, PendingFile.LOGGED, Option.EXCLUSIVE, Option.PRIVATE);
    buffer = new BufferedOutputStream(Channels.newOutputStream(pending.channel()));
    zip = new ZipOutputStream(buffer);
  }

  /** The path of a master's file. A master chooses its name, but not where the file is unpacked. */
  static String path(Master master, String file) {
    return safe(master.name()) + "/" + file;
  }

  private static String safe(String name) {
    return name.replaceAll("[^\\w.@-]|^\\.", "_");
  }

  void add(String path, List<String> lines) throws IOException {
    OutputStream file = open(path);
    for (String line : lines) {
      file.write((line + "\n").getBytes(StandardCharsets.UTF_8));
    }
  }

  /** A file that begins to exist with its first write, and ends when the next one begins. */
  File open(String path) {
    return new File(path);
  }

  /** One file of the archive. */
  final class File extends OutputStream {
    private final String path;
    private boolean started;

    private File(String path) {
      this.path = path;
    }

    boolean isStarted() {
      return started;
    }

    @Override
    public void write(int value) throws IOException {
      write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      if (!started) {
        zip.putNextEntry(new ZipEntry(directory + "/" + path));
        started = true;
      }
      zip.write(bytes, offset, length);
    }
  }

  /** Gives the archive its name, and returns its size in bytes. */
  long finish() throws IOException {
    zip.finish();
    buffer.flush();
    pending.publish();
    return Files.size(target);
  }

  /** Deletes an unfinished archive. */
  @Override
  public void close() throws IOException {
    pending.close();
  }
}
