package io.cadastre.server.state.mount;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.client.MountOptions;
import io.cadastre.core.testing.Waits;
import io.cadastre.server.testing.TestMaster;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.core.Appender;
import org.apache.logging.log4j.core.Logger;
import org.apache.logging.log4j.core.appender.WriterAppender;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MountWatcherTest {
  @Test
  void aShutdownRightAfterAMountLogsNoError(@TempDir Path directory) throws Exception {
    StringWriter log = new StringWriter();
    Appender appender = WriterAppender.newBuilder().setName("test").setTarget(log).build();
    appender.start();
    Logger logger = (Logger) LogManager.getLogger(MountWatcher.class);
    logger.addAppender(appender);
    ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1);
    Semaphore stopped = new Semaphore(0);
    timer.execute(stopped::acquireUninterruptibly);
    Path store = Files.createDirectory(directory.resolve("store"));

    try (TestMaster master = TestMaster.in(directory.resolve("master")).withInMemoryJournal()) {
      master.start();
      master.raft().engine().addListener(new MountWatcher(master.raft(), null, timer, task -> {}));
      master.client().mount("/m", store.toUri().toString(), MountOptions.DEFAULT);
    } finally {
      stopped.release();
      timer.shutdown();
    }
    boolean ended = timer.awaitTermination(Waits.TIMEOUT_SECONDS, TimeUnit.SECONDS);
    logger.removeAppender(appender);

    assertThat(ended).isTrue();
    assertThat(timer.getCompletedTaskCount()).isEqualTo(2);
    assertThat(log.toString()).isEmpty();
  }
}
