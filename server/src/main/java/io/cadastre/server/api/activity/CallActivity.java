package io.cadastre.server.api.activity;

import io.cadastre.core.api.proto.TopMaster;
import io.cadastre.core.api.proto.TopReport;
import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.config.Configuration;
import io.cadastre.core.json.Json;
import io.cadastre.core.time.TimeSource;
import io.cadastre.server.transaction.access.Caller;
import java.time.Duration;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The recent, slow and running calls of this master. Thread-safe. */
public final class CallActivity {
  private static final Logger LOG = LoggerFactory.getLogger(CallActivity.class);

  /**
   * @param counting whether calls are counted for `top`
   * @param slowThreshold negative: no call is logged as slow
   */
  public record Settings(boolean counting, Duration slowThreshold) {
    public static final Settings DEFAULT =
        new Settings(
            ConfigKeys.TOP_ENABLED.defaultValue(), ConfigKeys.CALL_SLOW_THRESHOLD.defaultValue());

    public static Settings of(Configuration configuration) {
      return new Settings(
          configuration.get(ConfigKeys.TOP_ENABLED),
          configuration.get(ConfigKeys.CALL_SLOW_THRESHOLD));
    }
  }

  private final String node;
  private final boolean counting;
  private final TimeSource time;
  private final CallWindow window;
  private final SlowCalls slow;
  private final RunningCalls running;

  public CallActivity(String node, Settings settings) {
    this(node, settings, TimeSource.system(), call -> LOG.warn("Slow call: {}", call));
  }

  CallActivity(String node, Settings settings, TimeSource time, Consumer<Json> slowLog) {
    this.node = node;
    this.counting = settings.counting();
    this.time = time;
    Duration threshold = settings.slowThreshold();
    window = new CallWindow(time.nanoTime());
    slow =
        new SlowCalls(
            threshold.isNegative() ? Long.MAX_VALUE : threshold.toNanos(),
            slowLog,
            time.nanoTime());
    running = new RunningCalls(node, time);
  }

  /**
   * Counts a call that has ended or was refused. Does no I/O, and reads no clock.
   *
   * @param operation one of a fixed set of names, never text from a request
   * @param result as in the audit log
   */
  public void record(Caller caller, String operation, String path, String result, long nanos) {
    if (counting) {
      window.add(caller, operation, path, result, nanos);
    }
    slow.add(caller, operation, path, result, nanos);
  }

  public RunningCalls running() {
    return running;
  }

  /** Moves the window, and logs slow calls. Must be called several times a second. */
  public void sweep() {
    long now = time.nanoTime();
    window.advance(now);
    slow.flush(now);
  }

  /** This master's part of a report, unsorted. Takes milliseconds: not for an event loop. */
  public TopReport.Builder report(int depth) {
    TopReport.Builder report =
        counting
            ? window.report(node, depth, time.nanoTime())
            : TopReport.newBuilder()
                .addMasters(
                    TopMaster.newBuilder()
                        .setNode(node)
                        .setProblem(
                            "counts no calls, because "
                                + ConfigKeys.TOP_ENABLED.name()
                                + " is false"));
    running.addTo(report);
    return report;
  }
}
