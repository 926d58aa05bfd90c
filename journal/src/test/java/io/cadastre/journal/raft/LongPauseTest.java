package io.cadastre.journal.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.TimeDuration;
import org.apache.ratis.util.function.CheckedConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Ratis's pause monitor, which by default closes the server after a pause of one minute. */
class LongPauseTest {
  @Test
  void aMemberKeepsRunningAfterAPauseOfADay(@TempDir Path directory) throws Exception {
    try (LoneMember member = new LoneMember(directory)) {
      RaftServer server = member.division().getRaftServer();

      pauseHandler(server).accept(TimeDuration.valueOf(1, TimeUnit.DAYS));

      assertThat(server.getLifeCycleState()).isEqualTo(LifeCycle.State.RUNNING);
    }
  }

  /** What the monitor calls when it wakes up late. Ratis offers no other way to report a pause. */
  @SuppressWarnings("unchecked")
  private static CheckedConsumer<TimeDuration, IOException> pauseHandler(RaftServer server)
      throws ReflectiveOperationException {
    return (CheckedConsumer<TimeDuration, IOException>)
        field(field(server, "pauseMonitor"), "handler");
  }

  private static Object field(Object owner, String name) throws ReflectiveOperationException {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field.get(owner);
  }
}
