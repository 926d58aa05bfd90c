package io.cadastre.server.cluster.fitness;

import io.cadastre.core.config.FitnessCheck;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What is known about one master's fitness. Immutable. */
final class Standing {
  private final String name;
  private final boolean measured;
  private final boolean canLead;
  private final List<Finding> findings;
  private final Map<String, Long> electors;
  private final List<Finding> failures = new ArrayList<>(0);

  /** A lost filer gives each of its mounts a finding, so a lookup must not scan them. */
  private final Map<FitnessCheck, Map<String, Finding>> bySubject =
      new EnumMap<>(FitnessCheck.class);

  /**
   * @param measured false for a master that sends no reports, because all its checks are off
   * @param canLead whether it follows the log, and has no problem that would stop it completely
   * @param electors see {@link #electors}
   */
  Standing(
      String name,
      boolean measured,
      boolean canLead,
      List<Finding> findings,
      Map<String, Long> electors) {
    this.name = name;
    this.measured = measured;
    this.canLead = canLead;
    this.findings = findings;
    this.electors = electors;
    for (Finding finding : findings) {
      bySubject
          .computeIfAbsent(finding.check(), unused -> new HashMap<>(2))
          .put(finding.subject(), finding);
      if (finding.failing()) {
        failures.add(finding);
      }
    }
  }

  String name() {
    return name;
  }

  boolean measured() {
    return measured;
  }

  boolean canLead() {
    return canLead;
  }

  List<Finding> findings() {
    return findings;
  }

  List<Finding> failures() {
    return failures;
  }

  /**
   * The voters that this master reaches and that could store a vote, including itself. Each name
   * maps to the time of that voter's last write to its volume.
   */
  Map<String, Long> electors() {
    return electors;
  }

  Optional<Finding> finding(FitnessCheck check, String subject) {
    return Optional.ofNullable(bySubject.getOrDefault(check, Map.of()).get(subject));
  }

  /** For a check without subjects. */
  boolean fails(FitnessCheck check) {
    return finding(check, "").filter(Finding::failing).isPresent();
  }

  /** Whether this master fails the same check for the same subject. */
  boolean shares(Finding failure) {
    return finding(failure.check(), failure.subject()).filter(Finding::failing).isPresent();
  }

  /** This master's passing result for the same check and subject. */
  Optional<Finding> pass(Finding failure) {
    return finding(failure.check(), failure.subject()).filter(finding -> !finding.failing());
  }
}
