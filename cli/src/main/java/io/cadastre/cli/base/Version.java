package io.cadastre.cli.base;

import io.cadastre.core.version.Build;
import java.util.Locale;
import picocli.CommandLine.IVersionProvider;

/** The output of {@code cadastre version} and {@code cadastre --version}. */
public final class Version implements IVersionProvider {
  @Override
  public String[] getVersion() {
    return new String[] {line()};
  }

  /** The version alone, such as {@code 1.2.3}. */
  public static String text() {
    return Build.VERSION;
  }

  public static String line() {
    return String.format(
        Locale.ROOT,
        "cadastre %s commit %s (Java %s)",
        text(),
        Build.COMMIT,
        System.getProperty("java.version"));
  }
}
