package io.cadastre.cli.copy;

import io.cadastre.cli.base.CliFailure;
import io.cadastre.cli.base.NamespacePathConverter;
import io.cadastre.core.path.NamespacePath;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Objects;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * One end of a copy.
 *
 * @param path of the namespace, or null
 * @param local a file of this machine, or null
 * @param text as the user wrote it
 */
record CopyEnd(NamespacePath path, Path local, String text) {
  private static final String LOCAL = "file:";

  static CopyEnd of(NamespacePath path) {
    return new CopyEnd(path, null, path.toString());
  }

  /**
   * What a converter makes of a text, for parameters of which the last one is of another kind.
   *
   * @throws CliFailure USAGE with its words
   */
  static <T> T checked(ITypeConverter<T> converter, String text) {
    try {
      return converter.convert(text);
    } catch (TypeConversionException e) {
      throw CliFailure.usage(e.getMessage());
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  boolean isLocal() {
    return local != null;
  }

  /** Equal for two spellings of one path. */
  Object key() {
    return isLocal() ? local.toAbsolutePath() : path;
  }

  /** The last component; empty for a root. */
  String name() {
    Path last = isLocal() ? local.toAbsolutePath().normalize().getFileName() : null;
    return isLocal() ? Objects.toString(last, "") : path.name();
  }

  /** Whether the user says that a directory is there. */
  boolean endsWithSlash() {
    return text.endsWith("/");
  }

  /** `file:PATH` and `file:///PATH` are files of this machine; else a path of the namespace. */
  static final class Converter implements ITypeConverter<CopyEnd> {
    @Override
    public CopyEnd convert(String text) {
      if (!text.startsWith(LOCAL)) {
        return new CopyEnd(new NamespacePathConverter().convert(text), null, text);
      }
      return localFile(text, text.substring(LOCAL.length()));
    }
  }

  /** A file of this machine, with or without `file:`; `-` is standard input. */
  static final class LocalConverter implements ITypeConverter<CopyEnd> {
    @Override
    public CopyEnd convert(String text) {
      if (text.equals("-")) {
        return new CopyEnd(null, Path.of("/dev/stdin"), text);
      }
      return localFile(text, text.startsWith(LOCAL) ? text.substring(LOCAL.length()) : text);
    }
  }

  private static CopyEnd localFile(String text, String file) {
    String name = file.startsWith("//") ? file.substring(2) : file;
    if (name.isEmpty()) {
      throw new TypeConversionException("'" + text + "' has no file name; write file:PATH");
    }
    try {
      return new CopyEnd(null, Path.of(name), text);
    } catch (InvalidPathException e) {
      throw new TypeConversionException(
          "'" + text + "' is not a valid file name: " + e.getReason());
    }
  }
}
