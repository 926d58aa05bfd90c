package io.cadastre.hadoop.stack;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;

/** The frames of the calling thread, also in a JVM whose options shorten or omit stack traces. */
public final class CallStack {
  /** More frames than lie between a copy of any ordinary tree and the file system. */
  private static final int MIN_TRACE_FRAMES = 256;

  private static final boolean TRACES_SUFFICE = traceLength(MIN_TRACE_FRAMES) >= MIN_TRACE_FRAMES;

  private CallStack() {}

  private static int traceLength(int depth) {
    return depth == 0 ? new Throwable().getStackTrace().length : traceLength(depth - 1);
  }

  static boolean isHidden() {
    return !TRACES_SUFFICE && frames().isEmpty();
  }

  /** The innermost frame first; empty if the JVM does not reveal them. */
  public static List<StackTraceElement> frames() {
    if (TRACES_SUFFICE) {
      return Arrays.asList(new Throwable().getStackTrace());
    }
    // A thread dump is much slower, and does not cover virtual threads.
    ThreadInfo dump =
        ManagementFactory.getThreadMXBean()
            .getThreadInfo(Thread.currentThread().getId(), Integer.MAX_VALUE);
    return dump == null ? Collections.emptyList() : Arrays.asList(dump.getStackTrace());
  }
}
