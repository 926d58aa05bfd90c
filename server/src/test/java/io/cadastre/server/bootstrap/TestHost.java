package io.cadastre.server.bootstrap;

import io.cadastre.core.time.TimeSource;
import java.time.Duration;

/** The clock and the disk of one master in this process. A test may change them at any time. */
public final class TestHost implements TimeSource {
  private volatile long offsetMillis;
  private volatile long diskSpace = Long.MAX_VALUE;

  public void setClockOffset(Duration ahead) {
    offsetMillis = ahead.toMillis();
  }

  public void setDiskSpace(long bytes) {
    diskSpace = bytes;
  }

  long diskSpace() {
    return diskSpace;
  }

  @Override
  public long wallMillis() {
    return System.currentTimeMillis() + offsetMillis;
  }

  @Override
  public long nanoTime() {
    return System.nanoTime();
  }
}
