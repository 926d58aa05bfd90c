package io.cadastre.server.bootstrap;

import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.config.ConfigScope;
import io.cadastre.core.config.Configuration;
import io.cadastre.core.config.ConfigurationLoader;
import io.cadastre.core.config.MachineReport;
import io.cadastre.core.config.MemoryLimits;
import io.cadastre.core.error.IoErrors;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.net.HostLookups;
import io.cadastre.core.thread.Threads;
import io.cadastre.daemon.logging.Logs;
import io.cadastre.journal.raft.storage.StorageDirectory;
import io.cadastre.journal.store.StoreException;
import io.cadastre.server.api.call.AuditLog;
import java.io.UncheckedIOException;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.logging.log4j.LogManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts one master: `ServerMain --conf FILE [-Dkey=value ...]`. The exit code is 0 after a
 * requested stop, 1 after a failed start or an unclean stop, 2 for invalid arguments, and 70 if the
 * master halted because it could not continue safely.
 */
public final class ServerMain {
  private static final int STOPPED = 0;
  private static final int FAILED = 1;
  private static final int WRONG_ARGUMENTS = 2;
  private static final int HALTED = 70;

  /**
   * The size of the common pool. On two processors it would have one thread, so one slow task would
   * delay all others. Ratis uses it for every entry that it appends.
   */
  private static final String COMMON_POOL = "java.util.concurrent.ForkJoinPool.common.parallelism";

  /** The log stays open until the master has stopped; {@link #stop} closes it then. */
  private static final String LOG_CLOSES_ITSELF = "log4j2.shutdownHookEnabled";

  /** The size at which conf/log4j2.xml rotates the audit log. */
  private static final long AUDIT_FILE_BYTES = 64L << 20;

  /** How long a stop may take while a log is stuck, whose volume may also hold the storage. */
  private static final Duration STUCK_STOP = Duration.ofSeconds(5);

  /** How long a master may spend most of its time collecting a full heap. */
  private static final Duration EXHAUSTED_HEAP = Duration.ofSeconds(15);

  private ServerMain() {}

  public static void main(String[] arguments) {
    HostLookups.keepFresh();
    if (System.getProperty(COMMON_POOL) == null && Runtime.getRuntime().availableProcessors() < 3) {
      System.setProperty(COMMON_POOL, "2");
    }
    Path file = null;
    List<String> overrides = new ArrayList<>();
    for (int i = 0; i < arguments.length; i++) {
      if (arguments[i].equals("--conf") && i + 1 < arguments.length) {
        file = Path.of(arguments[++i]);
      } else if (arguments[i].startsWith("-D")) {
        overrides.add(arguments[i]);
      } else {
        fail(
            WRONG_ARGUMENTS,
            "Unknown argument " + arguments[i] + "; usage: --conf FILE [-Dkey=value ...]");
      }
    }
    if (file == null) {
      fail(WRONG_ARGUMENTS, "No configuration file; usage: --conf FILE [-Dkey=value ...]");
    }
    start(file, overrides);
  }

  private static void start(Path file, List<String> overrides) {
    try {
      Map<String, String> parsed = ConfigurationLoader.overrides(overrides);
      Configuration configuration = ConfigurationLoader.load(ConfigScope.MASTER, file, parsed);
      // The log files are named after the node, so set this before the first logger is created.
      System.setProperty("cadastre.node", configuration.get(ConfigKeys.MASTER_NAME));
      long auditFiles = configuration.get(ConfigKeys.AUDIT_LOG_MAX) / AUDIT_FILE_BYTES;
      System.setProperty("cadastre.logs.audit.files", Long.toString(auditFiles));
      System.setProperty(LOG_CLOSES_ITSELF, "false");
      Logs.install(AuditLog.NAME);
      LibraryLogs.install();
      NativeWorkDirectory.fallBackTo(
          new StorageDirectory(configuration.get(ConfigKeys.MASTER_STORAGE_DIR)).nativeLibraries());
      logSizing(configuration);
      HeapWatch.start(EXHAUSTED_HEAP, ServerMain::halt);
      MasterLifecycle lifecycle =
          new MasterLifecycle(
              () -> new MasterServer(configuration, ServerMain::halt), ServerMain::halt);
      Runtime.getRuntime().addShutdownHook(Threads.daemon("shutdown", () -> stop(lifecycle)));
      lifecycle.start();
      System.out.println(
          StartNotice.await(lifecycle.current().places(), () -> lifecycle.current().info()));
      UnknownHosts.watch(configuration.get(ConfigKeys.CLUSTER_MEMBERS).all());
      LeaderPreload.run();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (MetadataException e) {
      fail(FAILED, text(e));
    } catch (StoreException e) {
      fail(FAILED, e.getMessage());
    } catch (UncheckedIOException e) {
      fail(FAILED, "Cannot start: " + e.getMessage() + ": " + IoErrors.text(e.getCause()));
    } catch (RuntimeException e) {
      LogManager.getLogger(ServerMain.class).error("Cannot start", e);
      fail(FAILED, "Cannot start: " + e.getMessage() + " (the log has the details)");
    }
  }

  private static void logSizing(Configuration configuration) {
    Logger log = LoggerFactory.getLogger(ServerMain.class);
    MachineReport.lines(configuration).forEach(log::info);
    log.info(
        "Garbage collectors: {}. The formulas of all defaults are in docs/reference/configuration.md",
        ManagementFactory.getGarbageCollectorMXBeans().stream()
            .map(GarbageCollectorMXBean::getName)
            .toList());
    MachineReport.overcommitment(configuration).ifPresent(log::warn);
    MemoryLimits.excess(configuration).ifPresent(log::warn);
  }

  /** The failure's message, with the context values that the message does not already contain. */
  private static String text(MetadataException failure) {
    Map<String, String> more = new TreeMap<>(failure.context());
    more.values().removeIf(failure.getMessage()::contains);
    return failure.getMessage() + (more.isEmpty() ? "" : " " + more);
  }

  /**
   * Stops the master and exits. After a signal, the JVM would otherwise exit with 128 plus the
   * signal's number, which a service manager treats as a failure.
   */
  private static void stop(MasterLifecycle lifecycle) {
    LogManager.getLogger(ServerMain.class).info("Stopping this master");
    AtomicInteger code = new AtomicInteger(FAILED);
    Thread closing = Threads.daemon("stop", () -> code.set(close(lifecycle)));
    closing.start();
    try {
      do {
        closing.join(STUCK_STOP.toMillis());
      } while (closing.isAlive() && !Logs.isStuck());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    if (closing.isAlive()) {
      String text = "This master exits before it has stopped, because a write to a log is blocked";
      LogManager.getLogger(ServerMain.class).error(text);
      System.err.println(text);
    }
    Logs.flushAndHalt(code.get());
  }

  private static int close(MasterLifecycle lifecycle) {
    try {
      lifecycle.close();
      return STOPPED;
    } catch (RuntimeException e) {
      LogManager.getLogger(ServerMain.class).error("This master did not shut down cleanly", e);
      return FAILED;
    }
  }

  /** Without free heap, the messages can fail. */
  private static void halt(String reason, Throwable cause) {
    try {
      LogManager.getLogger(ServerMain.class).fatal("This master halts: {}", reason, cause);
      System.err.println(
          "This master halts: "
              + reason
              + (cause == null ? "" : " (" + IoErrors.innermost(cause) + ")"));
    } finally {
      Logs.flushAndHalt(HALTED);
    }
  }

  private static void fail(int code, String text) {
    System.err.println(text);
    Logs.flushAndHalt(code);
  }
}
