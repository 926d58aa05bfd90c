package io.cadastre.server.bootstrap;

import io.cadastre.core.config.ClusterMember;
import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.net.HostLookups;
import io.cadastre.core.thread.Threads;
import io.cadastre.journal.raft.RaftSettings;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the members whose hosts do not resolve when this master starts. A pod gets its name only
 * when it starts, so the first report is a notice, and a warning follows after the grace period.
 * Such a member is still a member, and each connection attempt repeats the lookup.
 */
final class UnknownHosts {
  private static final Logger LOG = LoggerFactory.getLogger(UnknownHosts.class);

  private UnknownHosts() {}

  static void watch(List<ClusterMember> members) {
    Threads.daemon(
            "unknown-hosts", () -> report(members, HostLookups::isKnown, RaftSettings.START_GRACE))
        .start();
  }

  /** Blocks for the grace period if a host is unknown. */
  static void report(List<ClusterMember> members, Predicate<String> resolves, Duration grace) {
    List<ClusterMember> unknown =
        members.stream().filter(member -> !resolves.test(member.host())).toList();
    if (unknown.isEmpty()) {
      return;
    }
    for (ClusterMember member : unknown) {
      String notice = "Waiting for " + describe(member) + " to resolve";
      LOG.info("{}", notice);
      System.out.println(notice);
    }
    try {
      TimeUnit.NANOSECONDS.sleep(grace.toNanos());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return;
    }
    for (ClusterMember member : unknown) {
      if (!resolves.test(member.host())) {
        String warning = "Cannot resolve " + describe(member) + "; the lookup will be retried";
        LOG.warn("{}", warning);
        System.err.println(warning);
      }
    }
  }

  private static String describe(ClusterMember member) {
    return "the host '%s' of %s (%s)"
        .formatted(member.host(), member.name(), ConfigKeys.CLUSTER_MEMBERS);
  }
}
