package io.cadastre.server.fitness;

import io.cadastre.core.config.FitnessCheck;
import io.cadastre.journal.raft.FitnessLink;
import io.cadastre.journal.raft.Membership;
import io.cadastre.journal.raft.proto.FitnessReport;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The latest reports of the other voters, and their wire format. Reading takes no lock. */
final class Reports {
  private static final Map<String, FitnessCheck> CHECKS =
      Arrays.stream(FitnessCheck.values())
          .collect(Collectors.toMap(FitnessCheck::toString, Function.identity()));

  /**
   * @param aboutThisMaster what the voter has found out about this master's ports
   * @param sentNanos the report is not older than this
   */
  record Report(
      Standing standing, List<Finding> aboutThisMaster, boolean httpEnabled, long sentNanos) {}

  private final String self;
  private final long maxAgeNanos;
  private final Map<String, Report> byRaftId = new ConcurrentHashMap<>();

  /**
   * @param self this master's Raft id
   */
  Reports(String self, Rules rules) {
    this.self = self;
    this.maxAgeNanos = Math.max(TimeUnit.SECONDS.toNanos(1), rules.timeout().toNanos() * 2 / 3);
  }

  void heard(String raftId, FitnessLink.Reply reply) {
    FitnessReport report = reply.report().orElse(FitnessReport.getDefaultInstance());
    List<Finding> own = new ArrayList<>();
    List<Finding> aboutThisMaster = new ArrayList<>();
    for (FitnessReport.Result result : report.getResultsList()) {
      if (result.getMember().isEmpty()) {
        decode(result, reply.sentNanos()).ifPresent(own::add);
      } else if (result.getMember().equals(self)) {
        decode(result, reply.sentNanos()).ifPresent(aboutThisMaster::add);
      }
    }
    boolean measured = reply.report().isPresent();
    Standing standing =
        new Standing(
            Membership.nameOf(raftId),
            measured,
            measured ? report.getCanLead() : reply.healthy(),
            own);
    byRaftId.merge(
        raftId,
        new Report(standing, aboutThisMaster, report.getHttpEnabled(), reply.sentNanos()),
        (known, next) -> next.sentNanos() - known.sentNanos() >= 0 ? next : known);
  }

  /** A voter's report, unless the voter has not responded lately. */
  Optional<Report> of(String raftId, long now) {
    return Optional.ofNullable(byRaftId.get(raftId))
        .filter(report -> now - report.sentNanos() <= maxAgeNanos);
  }

  /**
   * The verdict of the other voters on this master's ports. A port works if any of them reaches it,
   * because a voter's own network may be at fault.
   */
  static List<Finding> ports(List<Report> reports) {
    Map<String, Finding> bySubject =
        reports.stream()
            .flatMap(report -> report.aboutThisMaster().stream())
            .collect(Collectors.toMap(Finding::subject, Function.identity(), Reports::milder));
    return bySubject.values().stream().sorted(Comparator.comparing(Finding::subject)).toList();
  }

  private static Finding milder(Finding one, Finding other) {
    if (one.failing() != other.failing()) {
      return one.failing() ? other : one;
    }
    if (one.failing()) {
      return one.spanNanos() <= other.spanNanos() ? one : other;
    }
    return one.lastNanos() - other.lastNanos() >= 0 ? one : other;
  }

  static FitnessReport.Builder encode(Standing own, long now) {
    FitnessReport.Builder report = FitnessReport.newBuilder().setCanLead(own.canLead());
    own.findings().forEach(finding -> report.addResults(encode(finding, now)));
    return report;
  }

  static FitnessReport.Result.Builder encode(Finding finding, long now) {
    return FitnessReport.Result.newBuilder()
        .setCheck(finding.check().toString())
        .setSubject(finding.subject())
        .setFailing(finding.failing())
        .setFirstMillisAgo(TimeUnit.NANOSECONDS.toMillis(now - finding.sinceNanos()) + 1)
        .setLastMillisAgo(TimeUnit.NANOSECONDS.toMillis(now - finding.lastNanos()));
  }

  private static Optional<Finding> decode(FitnessReport.Result result, long sentNanos) {
    return Optional.ofNullable(CHECKS.get(result.getCheck()))
        .map(
            check ->
                new Finding(
                    check,
                    result.getSubject(),
                    result.getFailing(),
                    sentNanos - TimeUnit.MILLISECONDS.toNanos(result.getFirstMillisAgo()),
                    sentNanos - TimeUnit.MILLISECONDS.toNanos(result.getLastMillisAgo()),
                    ""));
  }
}
