package io.cadastre.hadoop.stack;

import io.cadastre.hadoop.config.Settings;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.logging.Logger;
import org.apache.hadoop.io.IOUtils;
import org.apache.hadoop.util.VersionInfo;

/**
 * Tests whether {@link Routine} recognizes the Hadoop of this JVM. If a class lacks a method that
 * it expects, a call from that class may be a failed copy or a part of a move. Such a call may
 * neither replace nor delete a file. Calls from other classes are unaffected. Thread-safe.
 */
public final class RoutineCheck {
  /** Refuses nothing. */
  public static final RoutineCheck OFF = new RoutineCheck(null);

  private static RoutineCheck ofJvm;

  /** The names of classes, or of packages whose class is missing. Null if the check is off. */
  private final Set<String> unrecognized;

  private RoutineCheck(Set<String> unrecognized) {
    this.unrecognized = unrecognized;
  }

  /** The first call runs the test, and warns if it fails. */
  public static synchronized RoutineCheck ofJvm(ClassLoader hadoop) {
    if (ofJvm == null) {
      ofJvm = new RoutineCheck(findUnrecognized(hadoop));
      if (!ofJvm.unrecognized.isEmpty()) {
        Logger.getLogger(RoutineCheck.class.getName())
            .warning(problem(String.join(" and ", ofJvm.unrecognized)));
      }
    }
    return ofJvm;
  }

  static Set<String> findUnrecognized(ClassLoader hadoop) {
    Set<String> found = new TreeSet<>();
    for (Routine.Method method : Routine.Method.values()) {
      Class<?> type = load(method.type, hadoop);
      if (type != null && !declares(type, method.method)) {
        found.add(method.type);
      } else if (type == null && load(method.program, hadoop) != null) {
        found.add(method.type.substring(0, method.type.lastIndexOf('.')));
      }
    }
    List<Routine> closes = closesOfAFailedCopy();
    if (closes.isEmpty() || !closes.get(0).closesAfterFailure()) {
      found.add(Routine.Method.COPY_BYTES.type);
    } else if (!closes.get(0).hasLineNumbers()) {
      found.add(Routine.Method.FILE_COPY.type);
    }
    return found;
  }

  /** Null if this program lacks the class or one that it needs, and so cannot run it. */
  private static Class<?> load(String name, ClassLoader hadoop) {
    try {
      return Class.forName(name, false, hadoop);
    } catch (ClassNotFoundException | LinkageError e) {
      return null;
    }
  }

  private static boolean declares(Class<?> type, String method) {
    try {
      return Arrays.stream(type.getDeclaredMethods()).anyMatch(m -> m.getName().equals(method));
    } catch (LinkageError e) {
      return false;
    }
  }

  private static List<Routine> closesOfAFailedCopy() {
    List<Routine> closes = new ArrayList<>();
    InputStream failing =
        new InputStream() {
          @Override
          public int read() throws IOException {
            throw new IOException("A test of the client");
          }

          @Override
          public int read(byte[] buffer, int offset, int length) throws IOException {
            return read();
          }
        };
    OutputStream watched =
        new OutputStream() {
          @Override
          public void write(int value) {}

          @Override
          public void close() {
            closes.add(Routine.current());
          }
        };
    try {
      IOUtils.copyBytes(failing, watched, 1, true);
    } catch (IOException expected) {
      // Only the way in which the stream was closed matters.
    }
    return closes;
  }

  /** Whether any call of this thread can be in doubt. Cheap unless traces are turned off. */
  public boolean hasDoubts() {
    return unrecognized != null && (!unrecognized.isEmpty() || CallStack.isHidden());
  }

  /** Throws if the caller may be a copy that is not recognized. */
  public void checkCaller(Object path) throws IOException {
    if (!hasDoubts()) {
      return;
    }
    List<StackTraceElement> frames = CallStack.frames();
    if (frames.isEmpty()) {
      throw refusal(path, "the stack of this thread");
    }
    for (String name : unrecognized) {
      for (StackTraceElement frame : frames) {
        if ((frame.getClassName().replace('$', '.') + ".")
            .startsWith(name.replace('$', '.') + ".")) {
          throw refusal(path, name);
        }
      }
    }
  }

  private static IOException refusal(Object path, String caller) {
    return new IOException(path + " was kept. " + problem(caller));
  }

  private static String problem(String caller) {
    return "The client does not recognize "
        + caller
        + " in Hadoop "
        + VersionInfo.getVersion()
        + ". A copy by that code could publish a part of a file or overwrite its source, and a"
        + " move could delete what it has not copied, so that code may not replace or delete files."
        + " Use Hadoop 3.3.4 to 3.5 or a newer client, or set "
        + Settings.COPY_CHECK
        + "=false to accept the risk";
  }
}
