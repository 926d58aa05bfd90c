package io.cadastre.server.cluster.fitness;

import io.cadastre.core.config.FitnessCheck;
import io.cadastre.journal.raft.FitnessLink;
import io.cadastre.journal.raft.Membership;
import io.cadastre.journal.raft.proto.FitnessReport;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The latest reports of the other voters, and their wire format. Reading takes no lock. */
final class Reports {
  /** Bounds a report while a store with thousands of mounts is down. */
  private static final int MAX_RESULT_BYTES = 256 << 10;

  private static final Map<String, FitnessCheck> CHECKS =
      Arrays.stream(FitnessCheck.values())
          .collect(Collectors.toMap(FitnessCheck::toString, Function.identity()));

  /**
   * @param aboutThisMaster what the voter has found out about this master's ports
   * @param contactNanos the voter has responded without a gap since this time
   * @param sentNanos the report is not older than this
   */
  record Report(
      Standing standing,
      List<Finding> aboutThisMaster,
      boolean httpEnabled,
      long contactNanos,
      long sentNanos) {
    /** Drops the part of a port's failure in which one of the two masters may have been down. */
    Finding duringContact(Finding port) {
      return port.failing() && port.sinceNanos() - contactNanos < 0
          ? port.from(contactNanos)
          : port;
    }
  }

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
    Map<String, Long> electors = new HashMap<>();
    for (FitnessReport.Elector elector : report.getElectorsList()) {
      electors.put(elector.getName(), before(reply.sentNanos(), elector.getWroteMillisAgo()));
    }
    boolean measured = reply.report().isPresent();
    Standing standing =
        new Standing(
            Membership.nameOf(raftId),
            measured,
            measured ? report.getCanLead() : reply.healthy(),
            own,
            electors);
    long contact =
        of(raftId, reply.sentNanos()).map(Report::contactNanos).orElse(reply.sentNanos());
    byRaftId.merge(
        raftId,
        new Report(standing, aboutThisMaster, report.getHttpEnabled(), contact, reply.sentNanos()),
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
    Map<String, Finding> bySubject = new TreeMap<>();
    for (Report report : reports) {
      for (Finding port : report.aboutThisMaster()) {
        bySubject.merge(port.subject(), report.duringContact(port), Reports::milder);
      }
    }
    return List.copyOf(bySubject.values());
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

  /**
   * Encodes a report. If it is too large, passes of mounts are left out first, and then failures.
   *
   * @param ports the probes of the other voters' ports
   */
  static FitnessReport.Builder encode(Standing own, Map<PortProbes.Port, Probe> ports, long now) {
    FitnessReport.Builder report = FitnessReport.newBuilder().setCanLead(own.canLead());
    own.electors()
        .forEach((name, wrote) ->
            report.addElectors(
                FitnessReport.Elector.newBuilder()
                    .setName(name)
                    .setWroteMillisAgo(TimeUnit.NANOSECONDS.toMillis(now - wrote))));
    ports.forEach((port, probe) ->
        probe
            .finding(now)
            .ifPresent(one -> report.addResults(encode(one, now).setMember(port.raftId()))));
    List<Finding> findings = new ArrayList<>(own.findings());
    findings.sort(Comparator.comparingInt(one -> !one.isOfMount() ? 0 : one.failing() ? 1 : 2));
    int bytes = 0;
    for (int i = 0; i < findings.size() && bytes < MAX_RESULT_BYTES; i++) {
      FitnessReport.Result result = encode(findings.get(i), now).build();
      report.addResults(result);
      bytes += result.getSerializedSize();
    }
    return report;
  }

  private static long before(long nanos, long millis) {
    return nanos - TimeUnit.MILLISECONDS.toNanos(millis);
  }

  private static FitnessReport.Result.Builder encode(Finding finding, long now) {
    return FitnessReport.Result.newBuilder()
        .setCheck(finding.check().toString())
        .setSubject(finding.subject())
        .setFailing(finding.failing())
        .setFirstMillisAgo(TimeUnit.NANOSECONDS.toMillis(now - finding.sinceNanos()) + 1)
        .setLastMillisAgo(TimeUnit.NANOSECONDS.toMillis(now - finding.lastNanos()));
  }

  private static Optional<Finding> decode(FitnessReport.Result result, long sentNanos) {
    return Optional.ofNullable(CHECKS.get(result.getCheck()))
        .map(check ->
            new Finding(
                check,
                result.getSubject(),
                result.getFailing(),
                before(sentNanos, result.getFirstMillisAgo()),
                before(sentNanos, result.getLastMillisAgo()),
                ""));
  }
}
