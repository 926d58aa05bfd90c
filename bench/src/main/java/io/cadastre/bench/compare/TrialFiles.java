package io.cadastre.bench.compare;

import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.nio.file.Files;
import java.nio.file.Path;

/** Passes a {@link Plan} to a trial's JVM, and its {@link Results} back, in its directory. */
final class TrialFiles {
  private TrialFiles() {}

  static void write(Path directory, Serializable value) throws IOException {
    try (var out =
        new ObjectOutputStream(Files.newOutputStream(file(directory, value.getClass())))) {
      out.writeObject(value);
    }
  }

  static <T> T read(Path directory, Class<T> type) throws IOException {
    try (var in = new ObjectInputStream(Files.newInputStream(file(directory, type)))) {
      return type.cast(in.readObject());
    } catch (ClassNotFoundException e) {
      throw new IOException("Cannot read " + file(directory, type), e);
    }
  }

  private static Path file(Path directory, Class<?> type) {
    return directory.resolve(type.getSimpleName() + ".ser");
  }
}
