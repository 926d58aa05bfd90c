package io.cadastre.ufs.spi;

import io.cadastre.core.error.MetadataException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One run of {@link UnderFileSystemFactory#check}: what the user has asked for, the time limits,
 * the scratch directory and the findings.
 *
 * <p>One thread calls {@link #check}. Each check runs on a thread of its own, so a store that hangs
 * gives a failed check. The run then skips all other checks, except for {@link #cleanUp}.
 */
public final class CheckRun {
  private static final Logger LOG = LoggerFactory.getLogger(CheckRun.class);

  /** Starts the name of a scratch directory. Hive and Spark ignore names that start with a dot. */
  public static final String SCRATCH_PREFIX = ".cadastre-check-";

  /** How long a store may take after its deadline to report the timeout in its own words. */
  private static final long GRACE_MILLIS = 100;

  /** Stores round times to seconds; beyond this, time-based filters notice the difference. */
  private static final long WARNING_SKEW_MILLIS = 10_000;

  /** The tolerance of Kerberos and of `fs touch`. That of S3's signatures is 15 minutes. */
  private static final long MAX_SKEW_MILLIS = 300_000;

  /**
   * What to check.
   *
   * @param writable whether the mount is writable
   * @param testWrites whether the user has allowed requests that change something
   * @param user the user to impersonate, and to give a directory to
   * @param rootIdentity that of an existing mount; empty for a store that is not mounted
   */
  public record Request(
      boolean writable, boolean testWrites, String user, Optional<String> rootIdentity) {}

  private final Request request;
  private final Duration checkTimeout;
  private final StoreDeadline endOfChecks;
  private final StoreDeadline endOfCleanup;
  private final InstantSource clock;
  private final String scratch = SCRATCH_PREFIX + UUID.randomUUID();
  private final CopyOnWriteArrayList<String> written = new CopyOnWriteArrayList<>();
  private final Map<String, Finding> findings = new LinkedHashMap<>();

  /** The check after which no other can run; null if there is none. */
  private String stoppedBy;

  private boolean timedOut;

  private volatile Optional<String> leadersRoot = Optional.empty();
  private volatile Optional<String> acceptedRoot = Optional.empty();

  /**
   * @param checkTimeout the limit for one check
   * @param total how long the caller waits; a part of it is reserved for the cleanup and the
   *     response
   */
  public CheckRun(Request request, Duration checkTimeout, Duration total, InstantSource clock) {
    this.request = request;
    this.checkTimeout = checkTimeout;
    this.endOfChecks = StoreDeadline.afterMillis(total.toMillis() * 6 / 10);
    this.endOfCleanup = StoreDeadline.afterMillis(total.toMillis() * 8 / 10);
    this.clock = clock;
  }

  public Request request() {
    return request;
  }

  /** On a follower: requires the root that is the leader's {@link #acceptedRoot}. */
  public void requireLeadersRoot(String identity) {
    leadersRoot = Optional.of(identity);
  }

  Optional<String> leadersRoot() {
    return leadersRoot;
  }

  void acceptRoot(String identity) {
    acceptedRoot = Optional.of(identity);
  }

  /** The identity of the store's root; empty unless the run has found it to be the right one. */
  public Optional<String> acceptedRoot() {
    return acceptedRoot;
  }

  /**
   * Runs a check and records its finding. An exception is a failure.
   *
   * @return whether the check has run and has not failed
   */
  public boolean check(String name, Function<StoreDeadline, Finding> check) {
    if (stoppedBy != null) {
      return false;
    }
    Finding finding = await(name, check, endOfChecks);
    findings.put(name, finding);
    return finding.status() == Finding.Status.OK || finding.status() == Finding.Status.WARNING;
  }

  /** Runs a check that all later ones depend on. */
  public boolean require(String name, Function<StoreDeadline, Finding> check) {
    boolean passed = check(name, check);
    if (!passed && stoppedBy == null) {
      stoppedBy = name;
    }
    return passed;
  }

  /** Runs a check that writes below the scratch directory, if this run may write. */
  public boolean checkByWriting(String name, Function<StoreDeadline, Finding> check) {
    return check(name, deadline -> whyNoWrites().orElseGet(() -> check.apply(deadline)));
  }

  /** The finding of a check that needs to write; empty if this run may write. */
  public Optional<Finding> whyNoWrites() {
    if (!request.writable()) {
      return Optional.of(Finding.skipped("The mount is read-only"));
    }
    return request.testWrites() ? Optional.empty() : Optional.of(needsTestWrites());
  }

  public static Finding needsTestWrites() {
    return Finding.skipped("Needs --test-writes");
  }

  /** The path of the scratch directory, relative to the store's root. */
  public String scratch() {
    return scratch;
  }

  /**
   * Notes that a path in the scratch directory is about to be written, and returns it relative to
   * the store's root. Thread-safe.
   *
   * @param relative empty for the scratch directory itself
   */
  public String claim(String relative) {
    if (whyNoWrites().isPresent()) {
      throw new IllegalStateException("this run may not write");
    }
    String path = relative.isEmpty() ? scratch : scratch + "/" + relative;
    written.addIfAbsent(path);
    return path;
  }

  /** The results of {@link #claim}, in order. The cleanup must remove nothing else. */
  public List<String> claimed() {
    return List.copyOf(written);
  }

  /**
   * Removes what the run has written, also after a failure or a timeout.
   *
   * @param scratchUri named if the cleanup cannot prove that nothing is left
   */
  public void cleanUp(String scratchUri, Function<StoreDeadline, Finding> removal) {
    if (written.isEmpty()) {
      return;
    }
    boolean late = timedOut;
    Finding finding = await("cleanup", removal, endOfCleanup);
    if (finding.status() == Finding.Status.FAILED) {
      finding =
          Finding.failed(finding.detail(), "Remove " + scratchUri + " with the store's tools");
    } else if (late && finding.status() == Finding.Status.OK) {
      finding =
          Finding.warning(
              "A request that timed out may still take effect",
              "Remove " + scratchUri + " if it appears");
    }
    findings.put("cleanup", finding);
  }

  private Finding await(String name, Function<StoreDeadline, Finding> check, StoreDeadline end) {
    StoreDeadline deadline = StoreDeadline.after(checkTimeout).orEarlier(end);
    long millis = deadline.remainingMillis();
    if (millis == 0) {
      stoppedBy = stoppedBy == null ? name : stoppedBy;
      return Finding.failed("The earlier checks have used up the time", "Raise --timeout");
    }
    FutureTask<Finding> task = new FutureTask<>(() -> check.apply(deadline));
    // The thread inherits the class loader of a plug-in.
    DaemonThreads.named("mount-check " + name).newThread(task).start();
    try {
      Finding finding = task.get(millis + GRACE_MILLIS, TimeUnit.MILLISECONDS);
      return finding.status() == Finding.Status.FAILED && deadline.expired()
          ? timeout(name, millis)
          : finding;
    } catch (ExecutionException e) {
      return deadline.expired() ? timeout(name, millis) : failure(name, e.getCause());
    } catch (TimeoutException e) {
      task.cancel(true);
      return timeout(name, millis);
    } catch (InterruptedException e) {
      task.cancel(true);
      Thread.currentThread().interrupt();
      return timeout(name, millis);
    }
  }

  private Finding timeout(String name, long millis) {
    timedOut = true;
    stoppedBy = stoppedBy == null ? name : stoppedBy;
    return Finding.failed(
        "The store did not respond within " + (millis + 999) / 1_000 + " s",
        "Check that this master can reach the store. If the store is only slow, raise --timeout and"
            + " cadastre.master.ufs.deadline");
  }

  private static Finding failure(String name, Throwable cause) {
    if (cause instanceof UfsException e) {
      return Finding.failed(e);
    }
    if (cause instanceof MetadataException e) {
      return Finding.failed(
          e.getMessage() + (e.context().isEmpty() ? "" : " " + e.context()),
          "Correct the URI or the option, and check again");
    }
    LOG.warn("The mount check {} has failed unexpectedly", name, cause);
    return Finding.failed(cause.toString(), "See this master's log");
  }

  /** This master's time. */
  public long nowMillis() {
    return clock.millis();
  }

  /** Judges a time that the store has assigned between two readings of {@link #nowMillis}. */
  public static Finding compareClocks(long beforeMillis, long storeMillis, long afterMillis) {
    long skew = Math.max(storeMillis - afterMillis, beforeMillis - storeMillis);
    if (skew <= WARNING_SKEW_MILLIS) {
      return Finding.ok(
          "The store's clock is within " + WARNING_SKEW_MILLIS / 1_000 + " s of this master's");
    }
    return new Finding(
        skew > MAX_SKEW_MILLIS ? Finding.Status.FAILED : Finding.Status.WARNING,
        "The store's clock is "
            + skew / 1_000
            + (storeMillis > afterMillis ? " s ahead of" : " s behind")
            + " this master's",
        "Synchronize the clocks of the masters and the store, for example with NTP");
  }

  /** The findings by the names of their checks, in order. */
  public Map<String, Finding> findings() {
    Map<String, Finding> all = new LinkedHashMap<>(findings);
    if (stoppedBy != null) {
      all.put("other checks", Finding.skipped("The check '" + stoppedBy + "' has failed"));
    }
    return all;
  }
}
