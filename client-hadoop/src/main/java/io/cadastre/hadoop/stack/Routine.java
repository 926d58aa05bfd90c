package io.cadastre.hadoop.stack;

import java.util.List;

/**
 * Which of Hadoop's copy routines is calling, as the thread's stack shows. Those routines are
 * static or private, so a file system cannot override them, and their calls have the same arguments
 * as those of a job that means to delete a directory or to finish a file. Only the stack
 * distinguishes the two, and it never mistakes the job for a copy.
 *
 * <p>The names are those of Hadoop 3.3.4 to 3.5. {@link RoutineCheck} finds a release that differs.
 */
public final class Routine {
  private static final String FS = "org.apache.hadoop.fs.";
  private static final String FILE_UTIL = FS + "FileUtil";
  private static final String SHELL = FS + "shell.CommandWithDestination";
  private static final String FS_SHELL = FS + "FsShell";
  private static final String IO_UTILS = "org.apache.hadoop.io.IOUtils";
  private static final String DISTCP = "org.apache.hadoop.tools.DistCp";
  private static final String DISTCP_FILE =
      "org.apache.hadoop.tools.mapred.RetriableFileCopyCommand";

  /** Every method that this class looks for. */
  enum Method {
    FILE_COPY(FILE_UTIL, FILE_UTIL, "copy"),
    CHECK_DESTINATION(FILE_UTIL, FILE_UTIL, "checkDest"),
    CONTEXT_COPY(FS + "FileContext", FS + "FileContext$Util", "copy"),
    COPY_BYTES(IO_UTILS, IO_UTILS, "copyBytes"),
    CLOSE_STREAM(IO_UTILS, IO_UTILS, "closeStream"),
    CLEAN_UP(IO_UTILS, IO_UTILS, "cleanupWithLogger"),
    SHELL_COMMAND(FS_SHELL, FS + "shell.Command", "run"),
    SHELL_DESTINATION(FS_SHELL, SHELL, "getRemoteDestination"),
    SHELL_DIRECTORY(FS_SHELL, SHELL, "recursePath"),
    SHELL_FILE(FS_SHELL, SHELL, "copyFileToTarget"),
    SHELL_RENAME(FS_SHELL, SHELL + "$TargetFileSystem", "rename"),
    SHELL_EXPUNGE(FS_SHELL, FS + "shell.Delete$Expunge", "processArguments"),
    DISTCP_BYTES(DISTCP, DISTCP_FILE, "copyBytes"),
    DISTCP_RENAME(DISTCP, DISTCP_FILE, "promoteTmpToTarget");

    /** A public class that shows whether the program has this part of Hadoop. */
    final String program;

    final String type;
    final String method;

    Method(String program, String type, String method) {
      this.program = program;
      this.type = type;
      this.method = method;
    }
  }

  /** The innermost frame first. */
  private final List<StackTraceElement> frames = CallStack.frames();

  /** The number of nested copies, which grows with each directory. */
  int depth;

  private int outermost = -1;

  private Routine() {
    for (int i = 0; i < frames.size(); i++) {
      if (isLibraryCopy(i) || is(i, Method.SHELL_DIRECTORY) || is(i, Method.SHELL_FILE)) {
        depth++;
        outermost = i;
      }
    }
  }

  public static Routine current() {
    return new Routine();
  }

  private boolean is(int index, Method wanted) {
    return index < frames.size()
        && frames.get(index).getMethodName().equals(wanted.method)
        && frames.get(index).getClassName().equals(wanted.type);
  }

  private int find(Method wanted) {
    for (int i = 0; i < frames.size(); i++) {
      if (is(i, wanted)) {
        return i;
      }
    }
    return -1;
  }

  private boolean has(Method wanted) {
    return find(wanted) >= 0;
  }

  private boolean isLibraryCopy(int index) {
    return is(index, Method.FILE_COPY) || is(index, Method.CONTEXT_COPY);
  }

  private boolean hasSameCallSite(Routine other) {
    return frames
        .subList(outermost + 1, frames.size())
        .equals(other.frames.subList(other.outermost + 1, other.frames.size()));
  }

  /**
   * Whether this is {@code FileUtil.copy}, {@code FileContext.Util.copy} or a copy by the shell.
   */
  public boolean copies() {
    return depth > 0;
  }

  /** Whether the shell copies. It writes to a temporary name, which it then renames. */
  public boolean copiesInShell() {
    return copies() && !isLibraryCopy(outermost);
  }

  /** Whether a delete removes a source that has been copied. */
  public boolean deletesSource() {
    return copies() && !copiesInShell();
  }

  /** Whether this call copies something below the directory that the other call has listed. */
  public boolean isBelow(Routine directory) {
    return depth > directory.depth && hasSameCallSite(directory);
  }

  /** Whether this call may concern the same entry as the other call. */
  public boolean isBeside(Routine other) {
    return depth == other.depth && hasSameCallSite(other);
  }

  /** Whether the shell or distcp deletes a target in order to rename its finished copy there. */
  public boolean promotes() {
    return has(Method.SHELL_RENAME) || has(Method.DISTCP_RENAME);
  }

  /** Whether a stream is closed by the {@code finally} block of a copy that has failed. */
  public boolean closesAfterFailure() {
    int cleanup = find(Method.CLEAN_UP);
    int caller = is(cleanup + 1, Method.CLOSE_STREAM) ? cleanup + 2 : cleanup + 1;
    return cleanup >= 0 && (is(caller, Method.COPY_BYTES) || is(caller, Method.DISTCP_BYTES));
  }

  /** Whether a status is that of the destination of a call that may have several sources. */
  public boolean startsBatch() {
    return readsShellDestination()
        || (depth == 1 && is(outermost, Method.FILE_COPY) && !has(Method.CHECK_DESTINATION));
  }

  /** Whether a status may be that of a source of {@code FileUtil.copy}. */
  public boolean looksUpSource() {
    return has(Method.FILE_COPY) && !has(Method.CHECK_DESTINATION);
  }

  private boolean readsShellDestination() {
    return has(Method.SHELL_DESTINATION);
  }

  /**
   * Whether this call belongs to the batch that the other call has started. {@code FileUtil.copy}
   * handles a single source before the line that starts a batch, and several after it.
   */
  public boolean continuesBatch(Routine start) {
    if (start.readsShellDestination()) {
      return has(Method.SHELL_COMMAND) && !readsShellDestination();
    }
    return copies() && hasSameCallSite(start) && line() > start.line();
  }

  /** A batch is recognized by line numbers, which a build of Hadoop can omit. */
  boolean hasLineNumbers() {
    return frames.get(find(Method.COPY_BYTES)).getLineNumber() > 0;
  }

  private int line() {
    return frames.get(outermost).getLineNumber();
  }

  /** Whether this is {@code hadoop fs -expunge}. */
  public boolean expunges() {
    return has(Method.SHELL_EXPUNGE);
  }
}
