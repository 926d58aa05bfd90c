package io.cadastre.server.fitness;

import io.cadastre.core.config.FitnessCheck;
import java.util.List;
import java.util.Optional;

/**
 * What is known about one master's fitness.
 *
 * @param measured false for a master that sends no reports, such as one of an earlier release
 * @param canLead whether it follows the log, and has no problem that would stop it completely
 */
record Standing(String name, boolean measured, boolean canLead, List<Finding> findings) {
  Standing {
    findings = List.copyOf(findings);
  }

  List<Finding> failures() {
    return findings.stream().filter(Finding::failing).toList();
  }

  boolean fails(FitnessCheck check) {
    return findings.stream().anyMatch(finding -> finding.failing() && finding.check() == check);
  }

  /** Whether this master fails the same check for the same subject. */
  boolean shares(Finding failure) {
    return findings.stream().anyMatch(finding -> finding.failing() && finding.isAbout(failure));
  }

  /** This master's passing result for the same check and subject. */
  Optional<Finding> pass(Finding failure) {
    return findings.stream()
        .filter(finding -> !finding.failing() && finding.isAbout(failure))
        .findFirst();
  }
}
