package io.cadastre.hadoop.stack;

import java.util.Arrays;
import java.util.List;

/**
 * Which of Hadoop's copy routines is calling, as the thread's stack shows. Those routines are
 * static or private, so a file system cannot override them, and their calls have the same arguments
 * as those of a job that means to delete a directory or to finish a file. Only the stack
 * distinguishes the two, and it never mistakes the job for a copy.
 *
 * <p>The names are those of Hadoop 3.3.4 to 3.5. If a release renames a method, its calls count as
 * ordinary ones.
 */
public final class Routine {
  private static final String FS = "org.apache.hadoop.fs.";
  private static final String FILE_UTIL = FS + "FileUtil";
  private static final String CONTEXT_UTIL = FS + "FileContext$Util";
  private static final String SHELL = FS + "shell.CommandWithDestination";
  private static final String IO_UTILS = "org.apache.hadoop.io.IOUtils";
  private static final String DISTCP = "org.apache.hadoop.tools.mapred.RetriableFileCopyCommand";

  /** The innermost frame first. */
  private final List<StackTraceElement> frames = Arrays.asList(new Throwable().getStackTrace());

  private int depth;
  private int outermost = -1;

  private Routine() {
    for (int i = 0; i < frames.size(); i++) {
      if (isLibraryCopy(i) || is(i, SHELL, "recursePath") || is(i, SHELL, "copyFileToTarget")) {
        depth++;
        outermost = i;
      }
    }
  }

  public static Routine current() {
    return new Routine();
  }

  private boolean is(int index, String type, String method) {
    return index < frames.size()
        && frames.get(index).getMethodName().equals(method)
        && frames.get(index).getClassName().equals(type);
  }

  private int find(String type, String method) {
    for (int i = 0; i < frames.size(); i++) {
      if (is(i, type, method)) {
        return i;
      }
    }
    return -1;
  }

  private boolean has(String type, String method) {
    return find(type, method) >= 0;
  }

  private boolean isLibraryCopy(int index) {
    return is(index, FILE_UTIL, "copy") || is(index, CONTEXT_UTIL, "copy");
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
    return has(SHELL + "$TargetFileSystem", "rename") || has(DISTCP, "promoteTmpToTarget");
  }

  /** Whether a stream is closed by the {@code finally} block of a copy that has failed. */
  public boolean closesAfterFailure() {
    int cleanup = find(IO_UTILS, "cleanupWithLogger");
    int caller = is(cleanup + 1, IO_UTILS, "closeStream") ? cleanup + 2 : cleanup + 1;
    return cleanup >= 0 && (is(caller, IO_UTILS, "copyBytes") || is(caller, DISTCP, "copyBytes"));
  }

  /** Whether a status is that of the destination of a call that may have several sources. */
  public boolean startsBatch() {
    return readsShellDestination()
        || (depth == 1 && is(outermost, FILE_UTIL, "copy") && !has(FILE_UTIL, "checkDest"));
  }

  private boolean readsShellDestination() {
    return has(SHELL, "getRemoteDestination");
  }

  /**
   * Whether this call belongs to the batch that the other call has started. {@code FileUtil.copy}
   * handles a single source before the line that starts a batch, and several after it.
   */
  public boolean continuesBatch(Routine start) {
    if (start.readsShellDestination()) {
      return has(FS + "shell.Command", "run") && !readsShellDestination();
    }
    return copies() && hasSameCallSite(start) && line() > start.line();
  }

  private int line() {
    return frames.get(outermost).getLineNumber();
  }

  /** Whether this is {@code hadoop fs -expunge}. */
  public boolean expunges() {
    return has(FS + "shell.Delete$Expunge", "processArguments");
  }
}
