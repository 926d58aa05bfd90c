package io.cadastre.cli.format;

import java.util.List;

/** The name of {@link io.cadastre.core.shell.ShellWords} in version 0.1.0. */
public final class ShellWords {
  private ShellWords() {}

  public static String join(List<String> words) {
    return io.cadastre.core.shell.ShellWords.join(words);
  }
}
