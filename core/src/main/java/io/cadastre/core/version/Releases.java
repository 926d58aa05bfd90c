package io.cadastre.core.version;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Orders releases. Versions that differ only in their third number have the same API. */
public final class Releases {
  /** A rolling upgrade starts from this release, so the tools that run during one accept it. */
  public static final String PREVIOUS = "0.5.0";

  private static final Pattern VERSION = Pattern.compile("(\\d{1,6})\\.(\\d{1,6})\\.\\d.*");

  private Releases() {}

  /** Whether this text is a version, such as {@code 1.2.3}. */
  public static boolean isVersion(String text) {
    return VERSION.matcher(text).matches();
  }

  /** False if either is not a version, such as {@code development}. */
  public static boolean isOlder(String version, String than) {
    Matcher one = VERSION.matcher(version);
    Matcher other = VERSION.matcher(than);
    return one.matches() && other.matches() && rank(one) < rank(other);
  }

  private static long rank(Matcher version) {
    return Long.parseLong(version.group(1)) * 1_000_000 + Long.parseLong(version.group(2));
  }
}
