package io.cadastre.api;

import com.google.common.reflect.ClassPath;
import java.io.IOException;
import java.util.List;

/** Finds classes on the class path. */
final class Packages {
  private Packages() {}

  /** The top-level classes of these packages, without those of subpackages. */
  static List<Class<?>> classesOf(List<String> packages) throws IOException {
    return ClassPath.from(Packages.class.getClassLoader()).getTopLevelClasses().stream()
        .filter(info -> packages.contains(info.getPackageName()))
        .<Class<?>>map(ClassPath.ClassInfo::load)
        .toList();
  }
}
