package io.cadastre.core.config;

import static io.cadastre.core.config.KeyBuilder.key;

import java.time.Duration;

/** Limits and timeouts of calls, path locks, and stored responses for retries. */
@ConfigSection("Calls, locks and operation ids")
public interface CallKeys {
  ConfigKey<Duration> CALL_TIMEOUT =
      key("cadastre.master.call.timeout", DurationType.between("1ms", "24h"))
          .defaultValue("30s")
          .doc("The timeout of a call that does not specify one.");

  ConfigKey<Duration> CALL_SLOW_THRESHOLD =
      key("cadastre.master.call.slow.threshold", DurationType.betweenOrNever("1ms", "24h"))
          .defaultValue("1s")
          .doc(
              "A call that takes at least this long is logged as slow, in at most one line per"
                  + " operation every 5 seconds. -1 disables these lines.");

  ConfigKey<Boolean> TOP_ENABLED =
      key("cadastre.master.top.enabled", ValueTypes.bool())
          .defaultValue("true")
          .doc("Whether the master counts calls by user, operation and path for `cadastre top`.");

  ConfigKey<Duration> READ_WAIT_MAX =
      key("cadastre.master.read.wait.max", DurationType.between("1ms", "1h"))
          .defaultValue("2s")
          .doc(
              "How long a master other than the leader delays a read while it catches up. After"
                  + " that it returns an error with the reason, and the client tries another master.");

  ConfigKey<Integer> CALLS_MAX =
      key("cadastre.master.calls.max", ValueTypes.integer(1, 10_000_000, "calls"))
          .defaultValue("10000")
          .doc(
              "The maximum number of calls in progress on one master, over gRPC and HTTP together."
                  + " Each user gets a share: up to 84 % for a user who is alone. Further calls are"
                  + " queued. The master stops reading from a client's stream while that client has"
                  + " half of this number open. A user may have at most a quarter waiting for"
                  + " the store of one mount.");

  ConfigKey<Integer> QUEUE_MAX =
      key("cadastre.master.queue.max", ValueTypes.integer(1, 10_000_000, "calls"))
          .defaultValue("10000")
          .doc(
              "The maximum number of calls that wait for room in their user's share of"
                  + " `cadastre.master.calls.max`. As many listings may wait for a view. Each user"
                  + " gets a share of the queue; further calls fail with BUSY.");

  ConfigKey<Duration> QUEUE_TIMEOUT =
      key("cadastre.master.queue.timeout", DurationType.between("0", "1h"))
          .defaultValue("5s")
          .doc(
              "How long a call or listing waits for room in its user's share before it fails with"
                  + " BUSY. It never waits for more than half of its own timeout. 0 disables"
                  + " queueing.");

  ConfigKey<Integer> PLANNER_THREADS =
      key("cadastre.master.planner.threads", ValueTypes.integer(1, 1024, "threads"))
          .machineDefault(MachineDefault.PLANNER_THREADS)
          .doc(
              "The number of threads that plan operations and serve reads. They never wait for"
                  + " a store.");

  ConfigKey<Duration> LOCK_TIMEOUT =
      key("cadastre.master.lock.timeout", DurationType.between("1ms", "1h"))
          .defaultValue("10s")
          .doc("How long an operation waits for a path lock before it fails with LOCK_TIMEOUT.");

  ConfigKey<Duration> LOCK_EXCLUSIVE_PATIENCE =
      key("cadastre.master.lock.exclusive.grace", DurationType.between("0", "1h"))
          .defaultValue("50ms")
          .doc(
              "How long new shared locks may overtake a waiting exclusive lock, so that one"
                  + " hung store request does not block neighboring paths.");

  ConfigKey<Duration> OPERATIONS_LIFE =
      key("cadastre.master.operations.ttl", DurationType.between("1s", "7d"))
          .defaultValue("10m")
          .doc(
              "How long the response to an operation is retained, so that a retry with the same"
                  + " operation id is idempotent. A new operation whose id is older than half of this"
                  + " time is refused.");

  ConfigKey<Integer> OPERATIONS_MAX =
      key("cadastre.master.operations.max", ValueTypes.integer(1, 1_000_000_000, "operations"))
          .defaultValue("1000000")
          .doc(
              "The number of responses that are retained for retries. Above this number, the"
                  + " users with more than a fair share lose their responses after 2 minutes, and a"
                  + " retry that needs one gets OPERATION_ID_EXPIRED. No write is refused.");
}
