package io.cadastre.bench.compare;

import io.cadastre.bench.load.LoadResult;
import java.util.List;

/**
 * A system under test: three servers on loopback, and a client. For one thread. The servers are
 * child processes, and {@link Trial} kills them when its JVM ends.
 */
public interface Subject {
  /** The heading of its column. */
  String name();

  /** Says where its work differs from the workloads' description; printed below the table. */
  List<String> notes();

  boolean supports(Workload workload);

  /**
   * Starts the servers. Then mounts and loads {@link Plan#lakeStore} and {@link Plan#writableStore}
   * at the roots of their places, if it supports workloads there.
   */
  void start(Plan plan) throws Exception;

  /** The servers' process ids, the leader's first. */
  List<Long> pids() throws Exception;

  /** Sends a load of a supported workload. A wrong result must count as an error. */
  LoadResult send(Workload workload, Load load) throws Exception;

  /** Closes the client, so that it does not report the end of the servers. */
  void disconnect() throws Exception;
}
