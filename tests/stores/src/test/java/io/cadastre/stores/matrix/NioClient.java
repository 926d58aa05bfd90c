package io.cadastre.stores.matrix;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A disk through java.nio. */
final class NioClient implements Client {
  private static Path local(String path) {
    return Path.of(path.replace("file://", ""));
  }

  @Override
  public long size(String file) throws IOException {
    try {
      return Files.size(local(file));
    } catch (NoSuchFileException e) {
      return NO_SIZE;
    }
  }

  @Override
  public Stream<Entry> list(String directory) throws IOException {
    return Files.isDirectory(local(directory)) ? walk(directory, 1) : Stream.empty();
  }

  @Override
  public Stream<Entry> listRecursively(String directory) throws IOException {
    return walk(directory, Integer.MAX_VALUE);
  }

  /** Only the matcher of {@link Files#find} gets the attributes without a second system call. */
  private static Stream<Entry> walk(String directory, int depth) throws IOException {
    List<Entry> entries = new ArrayList<>();
    try (Stream<Path> paths =
        Files.find(
            local(directory),
            depth,
            (path, status) ->
                entries.add(new Entry(path, status.isDirectory() ? NO_SIZE : status.size())))) {
      paths.forEach(_ -> {});
    }
    return entries.stream().skip(1);
  }

  @Override
  public byte[] read(String file) throws IOException {
    return Files.readAllBytes(local(file));
  }

  @Override
  public void create(String file, byte[] contents) throws IOException {
    Files.write(local(file), contents);
  }

  @Override
  public void rename(String file, String target) throws IOException {
    Files.move(local(file), local(target));
  }

  @Override
  public void delete(String file) throws IOException {
    Files.delete(local(file));
  }
}
