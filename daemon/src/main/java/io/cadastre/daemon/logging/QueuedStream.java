package io.cadastre.daemon.logging;

import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/** Moves the writes to standard output or standard error to a {@link LogQueue}. Thread-safe. */
final class QueuedStream extends OutputStream {
  private static final int ENTRY_BYTES = 64;

  final LogQueue<byte[]> queue;

  QueuedStream(String name, PrintStream target) {
    this.queue =
        new LogQueue<>("log-" + name, Logs.MAX_QUEUED_BYTES, 1, parts -> copy(parts, target));
  }

  private static void copy(List<byte[]> parts, PrintStream target) {
    parts.forEach(target::writeBytes);
    target.flush();
  }

  PrintStream printer() {
    return new PrintStream(this, false, StandardCharsets.UTF_8);
  }

  @Override
  public void write(int value) {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) {
    queue.add(Arrays.copyOfRange(bytes, offset, offset + length), ENTRY_BYTES + length, false);
  }
}
