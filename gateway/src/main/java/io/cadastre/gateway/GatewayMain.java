package io.cadastre.gateway;

import io.cadastre.client.MetadataClient;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.config.Configuration;
import io.cadastre.core.thread.Threads;
import io.cadastre.daemon.logging.Logs;
import io.netty.util.ResourceLeakDetector;
import java.util.concurrent.CountDownLatch;
import org.slf4j.LoggerFactory;

/** The process of {@code cadastre gateway start}, which calls {@link #run} by reflection. */
public final class GatewayMain {
  private GatewayMain() {}

  /** Starts a {@link Gateway}, and blocks until a signal ends the process. */
  public static void run(Configuration configuration, MetadataClient client, ReadOptions reads)
      throws InterruptedException {
    if (System.getProperty("io.netty.leakDetection.level") == null) {
      ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.DISABLED);
    }
    Gateway gateway = new Gateway(configuration, client, reads);
    Logs.install(AccessLog.NAME);
    Runtime.getRuntime().addShutdownHook(Threads.daemon("shutdown", () -> stop(gateway)));
    LoggerFactory.getLogger(GatewayMain.class).info("Started the {}", gateway);
    new CountDownLatch(1).await();
  }

  /** After a signal, the JVM's own exit code would look like a failure to a service manager. */
  private static void stop(Gateway gateway) {
    gateway.close();
    Logs.flushAndHalt(0);
  }
}
